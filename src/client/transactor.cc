#include "client/transactor.h"

#include <algorithm>

#include "base/narrow.h"
#include "client/admin_client.h"

namespace weir::client {
namespace {

/// Later versions are for brokers.
constexpr std::int16_t kAddPartitionsVersionMax = 3;
/// The next version means the second protocol.
constexpr std::int16_t kFirstProtocolEndVersionMax = 4;

constexpr auto kCodeAtTop = [](const auto& answer) { return answer.error_code; };

/// If one partition is refused, all others say that they were not attempted.
std::int16_t refusal_of(const wire::AddPartitionsToTxnResponse& answer) {
  std::int16_t code = 0;
  for (const auto& topic : answer.results_by_topic_v3_and_below)
    for (const auto& row : topic.results_by_partition)
      if (row.partition_error_code != 0 &&
          (code == 0 || is(code, KafkaError::operation_not_attempted)))
        code = row.partition_error_code;
  return code;
}

}  // namespace

rt::Task<Result<TransactionProtocol>> newest_transaction_protocol(Cluster& cluster,
                                                                  MonoTime deadline) {
  AdminClient admin(cluster);
  Result<std::vector<Feature>> features = co_await admin.describe_features(std::nullopt, deadline);
  if (!features) co_return std::unexpected(features.error());
  TransactionProtocol newest = TransactionProtocol::first;
  for (const Feature& feature : *features) {
    if (feature.name == "weir.version" && feature.level < 2)
      co_return fail(ErrorCode::unsupported,
                     "transactions need feature level 2, and the cluster has level 1; once all "
                     "brokers are upgraded, `weir feature raise 2` raises it, with no way back");
    if (feature.name == "transaction.version" && feature.level >= 2)
      newest = TransactionProtocol::second;
  }
  co_return newest;
}

Transactor::Transactor(Cluster& cluster, TransactionOptions options)
    : coordinator_(cluster, Coordinator::Kind::transaction, std::move(options.id)),
      timeout_(options.timeout),
      asked_protocol_(options.protocol),
      add_ended_(cluster.loop()) {}

rt::Task<Result<void>> Transactor::init(MonoTime deadline) {
  auto newest = co_await newest_transaction_protocol(coordinator_.cluster(), deadline);
  if (!newest) co_return std::unexpected(newest.error());
  protocol_ = asked_protocol_.value_or(*newest);
  if (protocol_ > *newest)
    co_return fail(ErrorCode::unsupported,
                   "the second protocol of transactions needs transaction.version 2");
  wire::InitProducerIdRequest request;
  request.transactional_id = id();
  request.transaction_timeout_ms =
      narrow<std::int32_t>(std::clamp<std::int64_t>(timeout_ / 1ms, 1, INT32_MAX));
  request.producer_id = pair_.id.value;
  request.producer_epoch = pair_.epoch.value;
  auto answer = co_await coordinator_.call(std::move(request), {.deadline = deadline}, kCodeAtTop);
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->error_code != 0) co_return std::unexpected(to_error(answer->error_code));
  pair_ = {ProducerId(answer->producer_id), ProducerEpoch(answer->producer_epoch)};
  wanted_.clear();
  added_.clear();
  co_return Result<void>();
}

void Transactor::want(const TopicPartition& at) { wanted_.insert(at); }

rt::Task<Result<void>> Transactor::admit(TopicPartition at, MonoTime deadline) {
  ENSURE(wanted_.contains(at));
  while (protocol_ == TransactionProtocol::first && !added_.contains(at)) {
    if (adding_) {
      // The request under way has a deadline.
      co_await add_ended_.wait();
      continue;
    }
    adding_ = true;
    Result<void> added = co_await add_wanted(deadline);
    adding_ = false;
    add_ended_.notify_all();
    if (!added) co_return added;
  }
  co_return Result<void>();
}

rt::Task<Result<void>> Transactor::add_wanted(MonoTime deadline) {
  std::vector<TopicPartition> missing;
  std::ranges::set_difference(wanted_, added_, std::back_inserter(missing));
  wire::AddPartitionsToTxnRequest request;
  request.v3_and_below_transactional_id = id();
  request.v3_and_below_producer_id = pair_.id.value;
  request.v3_and_below_producer_epoch = pair_.epoch.value;
  auto& topics = request.v3_and_below_topics;
  for (const TopicPartition& at : missing) {
    if (topics.empty() || topics.back().name != at.topic) topics.emplace_back().name = at.topic;
    topics.back().partitions.push_back(at.partition.value);
  }
  auto answer = co_await coordinator_.call(
      std::move(request), {.deadline = deadline, .version_max = kAddPartitionsVersionMax},
      refusal_of);
  if (!answer) co_return std::unexpected(answer.error());
  if (const std::int16_t code = refusal_of(*answer); code != 0)
    co_return with_context(to_error(code), "adding partitions to the transaction");
  added_.insert(missing.begin(), missing.end());
  co_return Result<void>();
}

rt::Task<Result<void>> Transactor::end(TransactionEnd how, MonoTime deadline) {
  if (wanted_.empty()) co_return Result<void>();
  const bool second = protocol_ == TransactionProtocol::second;
  wire::EndTxnRequest request{.transactional_id = id(),
                              .producer_id = pair_.id.value,
                              .producer_epoch = pair_.epoch.value,
                              .committed = how == TransactionEnd::commit};
  Coordinator::Limits limits{.deadline = deadline};
  if (!second) limits.version_max = kFirstProtocolEndVersionMax;
  auto answer = co_await coordinator_.call(std::move(request), limits, kCodeAtTop);
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->error_code != 0) co_return std::unexpected(to_error(answer->error_code));
  if (second) pair_ = {ProducerId(answer->producer_id), ProducerEpoch(answer->producer_epoch)};
  wanted_.clear();
  added_.clear();
  co_return Result<void>();
}

}  // namespace weir::client
