#include "client/transaction_admin.h"

#include <algorithm>
#include <map>
#include <set>

namespace weir::client {
namespace {

using Described = wire::DescribeTransactionsResponse::TransactionState;

TransactionDescription description_of(const Described& row) {
  TransactionDescription out{
      .id = row.transactional_id,
      .pair = {ProducerId(row.producer_id), ProducerEpoch(row.producer_epoch)},
      .state = row.transaction_state,
      .timeout = std::chrono::milliseconds(row.transaction_timeout_ms)};
  if (row.transaction_start_time_ms >= 0) out.began = WallMillis(row.transaction_start_time_ms);
  for (const auto& topic : row.topics)
    for (std::int32_t index : topic.partitions)
      out.partitions.push_back({topic.topic, PartitionIndex(index)});
  std::ranges::sort(out.partitions);
  return out;
}

/// Returns the requests for each coordinator.
std::map<NodeId, std::vector<wire::DescribeTransactionsRequest>> share_out(
    const std::vector<TransactionListing>& listed) {
  std::map<NodeId, std::vector<wire::DescribeTransactionsRequest>> shares;
  for (const TransactionListing& each : listed) {
    auto& share = shares[each.coordinator];
    if (share.empty() || share.back().transactional_ids.size() == kTransactionalIdsPerRequestMax)
      share.emplace_back();
    share.back().transactional_ids.push_back(each.id);
  }
  return shares;
}

}  // namespace

rt::Task<Result<std::vector<TransactionListing>>> TransactionAdmin::list(TransactionFilter filter,
                                                                         MonoTime deadline) {
  wire::ListTransactionsRequest request;
  if (filter.open) request.state_filters = {"Ongoing", "PrepareCommit", "PrepareAbort"};
  for (ProducerId producer : filter.producers)
    request.producer_id_filters.push_back(producer.value);
  for (int attempt = 0;; ++attempt) {
    Result<std::vector<TransactionListing>> listed = co_await list_once(request, deadline);
    if (listed || !is_retriable(listed.error())) co_return listed;
    if (!co_await cluster_.pause(attempt, deadline)) co_return listed;
  }
}

rt::Task<Result<std::vector<TransactionListing>>> TransactionAdmin::list_once(
    wire::ListTransactionsRequest request, MonoTime deadline) {
  WEIR_CO_TRY(co_await cluster_.refresh_brokers(deadline));
  std::vector<TransactionListing> all;
  const std::vector<BrokerMetadata> brokers = cluster_.brokers();
  for (const BrokerMetadata& broker : brokers) {
    const MonoTime limit = std::min(deadline, cluster_.loop().now() + kRequestTimeout);
    auto answer = co_await cluster_.call(broker.id, request, {.deadline = limit});
    if (!answer) co_return std::unexpected(answer.error());
    if (answer->error_code != 0) co_return std::unexpected(to_error(answer->error_code));
    for (auto& row : answer->transaction_states)
      all.push_back({std::move(row.transactional_id), ProducerId(row.producer_id),
                     std::move(row.transaction_state), broker.id});
  }
  // An id that moves between the answers of two brokers is in both.
  std::ranges::sort(all, {}, &TransactionListing::id);
  all.erase(std::ranges::unique(all, {}, &TransactionListing::id).begin(), all.end());
  co_return all;
}

rt::Task<Result<TransactionDescription>> TransactionAdmin::describe(std::string id,
                                                                    MonoTime deadline) {
  Coordinator coordinator(cluster_, Coordinator::Kind::transaction, id);
  wire::DescribeTransactionsRequest request;
  request.transactional_ids.push_back(std::move(id));
  auto answer = co_await coordinator.call(std::move(request), {.deadline = deadline},
                                          [](const wire::DescribeTransactionsResponse& all) {
                                            return all.transaction_states.empty()
                                                       ? std::int16_t{0}
                                                       : all.transaction_states.front().error_code;
                                          });
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->transaction_states.empty())
    co_return fail(ErrorCode::corrupt, "the answer to DescribeTransactions names no id");
  const Described& row = answer->transaction_states.front();
  if (is(row.error_code, KafkaError::transactional_id_not_found))
    co_return fail(ErrorCode::not_found, "there is no such transactional id");
  if (row.error_code != 0) co_return std::unexpected(to_error(row.error_code));
  co_return description_of(row);
}

rt::Task<Result<std::vector<TransactionDescription>>> TransactionAdmin::describe_listed(
    std::vector<TransactionListing> listed, MonoTime deadline) {
  std::vector<TransactionDescription> all;
  for (const auto& [broker, requests] : share_out(listed))
    for (const wire::DescribeTransactionsRequest& request : requests) {
      std::set<std::string> left(request.transactional_ids.begin(),
                                 request.transactional_ids.end());
      const MonoTime limit = std::min(deadline, cluster_.loop().now() + kRequestTimeout);
      if (auto answer = co_await cluster_.call(broker, request, {.deadline = limit}))
        for (const Described& row : answer->transaction_states)
          if (row.error_code == 0 && left.erase(row.transactional_id) != 0)
            all.push_back(description_of(row));
      // Asking for one id alone finds its new coordinator, or the error that counts.
      for (const std::string& id : left) {
        Result<TransactionDescription> one = co_await describe(id, deadline);
        if (one)
          all.push_back(std::move(*one));
        else if (!one.error().is(ErrorCode::not_found))
          co_return std::unexpected(one.error());
      }
    }
  std::ranges::sort(all, {}, &TransactionDescription::id);
  co_return all;
}

rt::Task<Result<void>> TransactionAdmin::fence(TransactionDescription transaction,
                                               MonoTime deadline) {
  Transactor successor(cluster_, {.id = std::move(transaction.id), .timeout = transaction.timeout});
  co_return co_await successor.init(deadline);
}

}  // namespace weir::client
