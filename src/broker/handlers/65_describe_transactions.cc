// 65 DescribeTransactions, version 0.
//
//   v0  state, producer, time-out, beginning and partitions of transactional ids (KIP-664)
//
// Everything is said after a barrier, so any broker answers for any id. The partitions are those in
// which the open transaction has records, without topics that the client may not describe. An id
// that is named twice is described once. If the barrier fails or the answer finds no memory, the
// error is COORDINATOR_LOAD_IN_PROGRESS.
#include "broker/access/resolve.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/describe_transactions.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeTransactionsRequest;
using Response = wire::DescribeTransactionsResponse;
using Row = Response::TransactionState;

Row describe(const TopicView& topics, const api::TransactionInfo& known) {
  Row row{.transactional_id = known.id,
          .transaction_state = std::string(state_name(known.state)),
          .transaction_timeout_ms = known.timeout_ms,
          .transaction_start_time_ms = known.began_ms,
          .producer_id = known.pair.id.value,
          .producer_epoch = known.pair.epoch.value};
  for (const api::OpenPartition& open : known.partitions) {
    if (topics.hides(open.at.topic)) continue;
    const api::TopicInfo* topic = topics.find(open.at.topic).topic;
    if (topic == nullptr) continue;
    if (row.topics.empty() || row.topics.back().topic != topic->name)
      row.topics.push_back({.topic = topic->name});
    row.topics.back().partitions.push_back(open.at.partition.value);
  }
  return row;
}

/// A row takes this much memory, built and encoded.
std::size_t answer_bytes(const Row& row) {
  std::size_t bytes = sizeof(row) + row.transactional_id.size();
  for (const auto& topic : row.topics)
    bytes += sizeof(topic) + topic.topic.size() + topic.partitions.size() * sizeof(std::int32_t);
  return 2 * bytes;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  merge_repeated(request.transactional_ids, [](const std::string& id) { return id; });
  const Access access(broker, context);
  const TopicView topics = co_await resolve_fresh(access, {}, Operation::describe);
  KafkaError for_all = KafkaError::coordinator_load_in_progress;
  if (!topics.barrier_failure()) for_all = co_await require_transactions(broker, context);
  Response response;
  for (std::string& id : request.transactional_ids) {
    KafkaError error = check_transactional_id(access, Operation::describe, id);
    if (error == KafkaError::none) error = for_all;
    if (error == KafkaError::none) {
      error = KafkaError::transactional_id_not_found;
      if (const auto known = broker.engine().transactions()->describe(id)) {
        Row row = describe(topics, *known);
        if (co_await room.take(answer_bytes(row))) {
          response.transaction_states.push_back(std::move(row));
          continue;
        }
        error = for_all = KafkaError::coordinator_load_in_progress;
        broker.log_refusal(context, room.refusal("transactional ids"));
      }
    }
    response.transaction_states.push_back(
        {.error_code = context.code_of(error), .transactional_id = std::move(id)});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_transactions(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
