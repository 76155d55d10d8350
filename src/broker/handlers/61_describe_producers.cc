// 61 DescribeProducers, version 0.
//
//   v0  the producers of a partition, each with its epoch, last sequence, last timestamp, and the
//       first offset of its open transaction (KIP-664)
//
// Everything is said after a barrier, so any broker answers for any partition. The timestamp is
// that of the stored span that holds the last record. If the barrier fails or the answer finds no
// memory, the error is NOT_LEADER_OR_FOLLOWER, the only one after which Kafka's admin client asks
// again. What is named twice is described once.
#include "broker/access/resolve.h"
#include "broker/error_map.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/serve.h"
#include "wire/describe_producers.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeProducersRequest;
using Response = wire::DescribeProducersResponse;

/// A producer takes this much memory in an answer, built and encoded.
constexpr std::size_t kProducerBytes = sizeof(Response::ProducerState) + 40;

Response::PartitionResponse describe(const TopicView& topics, const RequestContext& context,
                                     const std::string& name, std::int32_t partition) {
  Response::PartitionResponse out{.partition_index = partition};
  const Lookup found = topics.find(name, partition);
  if (!found) {
    out.error_code = context.code_of(found.error);
    if (found.finding != Finding::unknown) out.error_message = found.message;
    return out;
  }
  for (const api::ProducerInfo& producer : topics.producers(found)) {
    auto& row = out.active_producers.emplace_back();
    row.producer_id = producer.id.value;
    row.producer_epoch = producer.epoch.value;
    row.last_sequence = producer.last_sequence;
    row.last_timestamp = producer.last_timestamp_ms;
    row.coordinator_epoch = -1;
    row.current_txn_start_offset = producer.transaction_first.value;
  }
  return out;
}

using AskedTopic = Request::TopicRequest;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  merge_repeated_topics(
      request.topics, [](const AskedTopic& topic) { return topic.name; },
      &AskedTopic::partition_indexes);
  Names names = names_of(request.topics, &AskedTopic::name, &AskedTopic::partition_indexes);
  const TopicView topics =
      co_await resolve_fresh(Access(broker, context), std::move(names), Operation::read);
  Response response;
  for (const auto& topic : request.topics) {
    auto& out = response.topics.emplace_back();
    out.name = topic.name;
    for (std::int32_t partition : topic.partition_indexes) {
      Response::PartitionResponse found = describe(topics, context, topic.name, partition);
      if (co_await room.take(sizeof(found) + found.active_producers.size() * kProducerBytes)) {
        out.partitions.push_back(std::move(found));
        continue;
      }
      auto& failed = out.partitions.emplace_back();
      failed.partition_index = partition;
      failed.error_code =
          context.code_of(to_kafka(ApiClass::describe_producers, ErrorCode::unavailable));
      failed.error_message = room.refusal("partitions");
    }
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_producers(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
