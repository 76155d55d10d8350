// 24 AddPartitionsToTxn, versions 0-5.
//
//   v0  opens the transaction of a producer of the first protocol
//   v2  PRODUCER_FENCED
//   v3  flexible encoding
//   v4  several transactions and `verify_only`, for Kafka's brokers; it needs CLUSTER_ACTION
//
// Partitions are only checked here; each joins the transaction with its first batch. If one is
// unknown or forbidden, the others get OPERATION_NOT_ATTEMPTED and nothing is opened. `verify_only`
// says TRANSACTION_ABORTABLE for a partition in which the open transaction has no records. A
// partition that is named twice is answered once; a transactional id gets INVALID_REQUEST the
// second time.
#include <algorithm>
#include <set>

#include "api/limits.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/add_partitions_to_txn.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AddPartitionsToTxnRequest;
using Response = wire::AddPartitionsToTxnResponse;
using Topic = Request::AddPartitionsToTxnTopic;
using Results = std::vector<Response::AddPartitionsToTxnTopicResult>;

/// One transaction of a request.
struct Asked {
  api::TransactionClaim claim;
  bool verify_only = false;
  Names names;
  /// The rows are empty until the partitions have been looked up.
  std::vector<std::vector<AskedPartition>> rows;
  /// This is said of each partition that has no error of its own.
  KafkaError error = KafkaError::none;
};

Asked asked_of(std::string id, api::ProducerPair pair, std::vector<Topic> topics) {
  merge_repeated_topics(topics, [](const Topic& topic) { return topic.name; }, &Topic::partitions);
  return {.claim = {std::move(id), pair, api::TransactionProtocol::first},
          .names = names_of(topics, &Topic::name, &Topic::partitions)};
}

Results results_of(const RequestContext& context, const Asked& asked) {
  Results results;
  for (std::size_t t = 0; t < asked.names.size(); ++t) {
    auto& topic = results.emplace_back();
    topic.name = asked.names[t].name;
    for (std::size_t p = 0; p < asked.names[t].partitions.size(); ++p) {
      const KafkaError own = asked.rows.empty() ? KafkaError::none : asked.rows[t][p].error;
      topic.results_by_partition.push_back(
          {asked.names[t].partitions[p],
           context.code_of(own == KafkaError::none ? asked.error : own)});
    }
  }
  return results;
}

/// Answers from the state as it is; the caller has run a barrier.
void verify(const api::TransactionApi& transactions, Asked& asked) {
  const std::optional<api::TransactionInfo> known = transactions.describe(asked.claim.id);
  if (!known || known->pair.id != asked.claim.pair.id) {
    asked.error = KafkaError::invalid_producer_id_mapping;
    return;
  }
  if (known->pair != asked.claim.pair) {
    asked.error = KafkaError::producer_fenced;
    return;
  }
  for (auto& topic : asked.rows)
    for (AskedPartition& row : topic)
      if (!std::ranges::binary_search(known->partitions, row.at, {}, &api::OpenPartition::at))
        row.error = KafkaError::transaction_abortable;
}

rt::Task<void> carry_out(const Access& access, const TopicView& topics, Asked& asked) {
  if (asked.error != KafkaError::none) co_return;
  asked.rows = find_partitions(topics, asked.names);
  for (const auto& topic : asked.rows)
    for (const AskedPartition& row : topic)
      if (row.error != KafkaError::none) asked.error = KafkaError::operation_not_attempted;
  if (asked.error != KafkaError::none) co_return;
  api::TransactionApi& transactions = *access.broker().engine().transactions();
  if (asked.verify_only) co_return verify(transactions, asked);
  const api::Outcome outcome = co_await transactions.begin(asked.claim, wait_of(access.context()));
  asked.error = transaction_error(access.context(), outcome);
}

rt::Task<Response> handle_one(Broker& broker, const RequestContext& context, Request request) {
  Asked asked = asked_of(std::move(request.v3_and_below_transactional_id),
                         {ProducerId(request.v3_and_below_producer_id),
                          ProducerEpoch(request.v3_and_below_producer_epoch)},
                         std::move(request.v3_and_below_topics));
  asked.error = co_await admit_producer(broker, context, asked.claim.id);
  if (asked.error == KafkaError::none) {
    const Access access(broker, context);
    const TopicView topics = co_await resolve(access, asked.names, Operation::write);
    co_await carry_out(access, topics, asked);
  }
  co_return Response{.results_by_topic_v3_and_below = results_of(context, asked)};
}

std::vector<Asked> batch_of(Request request) {
  std::vector<Asked> batch;
  std::set<std::string_view> seen;
  for (auto& row : request.transactions) {
    const std::string& id = row.transactional_id;
    Asked& asked = batch.emplace_back(asked_of(id, pair_of(row), std::move(row.topics)));
    asked.verify_only = row.verify_only;
    if (id.empty() || id.size() > api::kTransactionalIdBytesMax || !seen.insert(id).second)
      asked.error = KafkaError::invalid_request;
  }
  return batch;
}

rt::Task<Response> handle_batch(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  KafkaError error = access.check(Operation::cluster_action, Resource::cluster());
  if (error == KafkaError::none) error = co_await require_transactions(broker, context);
  if (error != KafkaError::none) co_return Response{.error_code = context.code_of(error)};
  std::vector<Asked> batch = batch_of(std::move(request));
  Names names;
  for (const Asked& asked : batch)
    names.insert(names.end(), asked.names.begin(), asked.names.end());
  const TopicView topics = co_await resolve_fresh(
      access, std::move(names), TopicRight::on_cluster(Operation::cluster_action));
  co_await run_overlapping(broker.loop(), batch.size(),
                           [&](std::size_t i) { return carry_out(access, topics, batch[i]); });
  Response response;
  for (const Asked& asked : batch)
    response.results_by_transaction.push_back({asked.claim.id, results_of(context, asked)});
  co_return response;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  if (context.version < 4) return handle_one(broker, context, std::move(request));
  return handle_batch(broker, context, std::move(request));
}

}  // namespace

rt::Task<Reply> add_partitions_to_txn(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
