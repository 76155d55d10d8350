// 23 OffsetForLeaderEpoch, versions 2-4.
//
//   v2  the end of an epoch; the leader epoch that the client knows
//   v4  flexible encoding
//
// An epoch up to the current one has no end, because weir never truncates. Any other gets -1 and
// -1. This is said after a barrier, since another broker may have brought a new epoch.
//
// The log end of this moment would be true but soon passed by a fetch under way. librdkafka (2.1
// and later) takes an end below its position for a truncation, seeks back to it and drops what it
// has queued: records that its application never sees. Clients only ask whether an end is below
// their position.
#include <limits>

#include "broker/access/resolve.h"
#include "broker/handlers/handlers.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/offset_for_leader_epoch.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::OffsetForLeaderEpochRequest;
using Response = wire::OffsetForLeaderEpochResponse;

Response::EpochEndOffset answer(const RequestContext& context, const Placement& placement,
                                const Lookup& found,
                                const Request::OffsetForLeaderPartition& asked) {
  Response::EpochEndOffset out{.partition = asked.partition};
  const KafkaError error =
      found ? placement.check_epoch(found.at, asked.current_leader_epoch) : found.error;
  out.error_code = context.code_of(error);
  if (error != KafkaError::none) return out;
  if (asked.leader_epoch < 0 || asked.leader_epoch > placement.epoch().value) return out;
  out.leader_epoch = asked.leader_epoch;
  out.end_offset = std::numeric_limits<std::int64_t>::max();
  return out;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  using Topic = Request::OffsetForLeaderTopic;
  Names names = names_of(request.topics, &Topic::topic, &Topic::partitions,
                         &Request::OffsetForLeaderPartition::partition);
  const TopicView topics = co_await resolve_fresh(
      Access(broker, context), std::move(names),
      TopicRight::on_cluster(Operation::cluster_action).or_on_topic(Operation::describe));
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  Response response;
  for (const auto& topic : request.topics) {
    auto& out = response.topics.emplace_back();
    out.topic = topic.topic;
    for (const auto& asked : topic.partitions)
      out.partitions.push_back(
          answer(context, placement, topics.find(topic.topic, asked.partition), asked));
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> offset_for_leader_epoch(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
