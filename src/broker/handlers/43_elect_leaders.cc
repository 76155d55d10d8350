// 43 ElectLeaders, versions 0-2.
//
//   v0  preferred elections
//   v1  unclean elections; an error for the whole request
//   v2  flexible encoding
//
// Every partition always has the leader that placement gives it, so the answer is
// ELECTION_NOT_NEEDED. A request for all partitions gets an empty answer, because there Kafka
// leaves out what needs no election.
#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/elect_leaders.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ElectLeadersRequest;
using Response = wire::ElectLeadersResponse;
using Item = Response::PartitionResult;

constexpr std::int8_t kPreferred = 0;
constexpr std::int8_t kUnclean = 1;
constexpr std::size_t kQuotedNameBytesMax = 249;

Item answer(const TopicView& topics, const RequestContext& context, const std::string& name,
            std::int32_t partition) {
  Item out{.partition_id = partition};
  const auto say = [&](KafkaError error, std::string message) {
    out.error_code = context.code_of(error);
    out.error_message = std::move(message);
    return out;
  };
  const Lookup found = topics.find(name, partition);
  if (found) {
    out.error_code = code(KafkaError::election_not_needed);
    out.error_message = "The partition is led by the broker that placement chose.";
    return out;
  }
  if (found.finding != Finding::unknown) return say(found.error, found.message);
  const Lookup topic = topics.find(name);
  // Said for each partition, so a name of any length is not repeated.
  if (!topic && name.size() > kQuotedNameBytesMax)
    return say(found.error, "No topic has so long a name.");
  if (!topic) return say(found.error, "No such topic as " + name);
  return say(found.error, "No such partition as " + name + "-" + std::to_string(partition));
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(
      broker, context,
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0)));
  Response response;
  // Version 0 has no error at the top, so the rows repeat it.
  if (context.version >= 1)
    response.error_code = context.code_of(access.check(Operation::alter, Resource::cluster()));
  if (request.election_type != kPreferred && request.election_type != kUnclean) {
    response.error_code = context.code_of(KafkaError::invalid_request);
    co_return response;
  }
  if (!request.topic_partitions) co_return response;
  using Topic = Request::TopicPartitions;
  TopicView topics(access, TopicRight::on_cluster(Operation::alter));
  co_await topics.refresh(names_of(*request.topic_partitions, &Topic::topic, &Topic::partitions));
  for (const auto& topic : *request.topic_partitions) {
    auto& out = response.replica_election_results.emplace_back();
    out.topic = topic.topic;
    for (std::int32_t partition : topic.partitions)
      out.partition_result.push_back(answer(topics, context, topic.topic, partition));
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> elect_leaders(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
