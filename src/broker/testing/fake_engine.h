// FakeEngine: api/engine.h in memory on one loop, with the switches that handler tests need:
// answers that wait, refusals, failures, and a record of the calls.
#pragma once

#include <cstring>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "api/engine.h"
#include "broker/testing/fake_catalog.h"
#include "broker/testing/fake_security.h"
#include "rt/event.h"

namespace weir::broker::testing {

class FakeEngine final : public api::Engine {
 public:
  using PartitionRef = api::PartitionRef;
  explicit FakeEngine(rt::Loop& loop) : loop_(loop), changed_(loop), gate_(loop) {}

  FakeCatalog state;
  FakeSecurity security_state;
  /// While set, produce and create_topics wait after queueing.
  bool held = false;
  void release() {
    held = false;
    gate_.notify_all();
  }
  /// While this is set, every call fails with it.
  std::optional<ErrorCode> failure;
  /// This is asked before each append and may refuse it.
  std::function<api::Refusal(const api::ProduceItem&)> refuse_produce;
  /// Runs before each alter_configs is judged, to lose a race.
  std::function<void()> before_alter;
  std::vector<PartitionRef> appended;
  int barriers = 0;
  std::vector<api::NamedTopic> last_barrier_about;
  /// Stands for what another broker has committed: the next barrier runs it.
  std::function<void()> unseen_change;
  int produce_calls = 0;
  std::size_t parked = 0;
  FeatureLevel level{1};
  std::optional<std::string> not_ready;
  /// The engine has no transactions unless a test lends it some.
  api::TransactionApi* lent_transactions = nullptr;

  rt::Loop& loop() override { return loop_; }
  const api::Catalog& catalog() const override { return state; }
  api::SecurityApi& security() override { return security_state; }
  api::TransactionApi* transactions() override { return lent_transactions; }
  /// A test about groups supplies their implementation.
  api::GroupApi* group_api = nullptr;
  api::GroupApi& groups() override {
    ENSURE(group_api != nullptr);
    return *group_api;
  }
  api::OffsetApi* offset_api = nullptr;
  api::OffsetApi& offsets() override {
    ENSURE(offset_api != nullptr);
    return *offset_api;
  }
  api::GroupDirectoryApi* group_directory_api = nullptr;
  api::GroupDirectoryApi& group_directory() override {
    ENSURE(group_directory_api != nullptr);
    return *group_directory_api;
  }
  api::ConsumerGroupApi* consumer_group_api = nullptr;
  api::ConsumerGroupApi& consumer_groups() override {
    ENSURE(consumer_group_api != nullptr);
    return *consumer_group_api;
  }
  api::Status status() const override { return {{"parked_fetches", parked}}; }
  std::optional<std::string> not_ready_reason() const override { return not_ready; }
  Position folded() const override { return Position(41); }
  FeatureLevel feature_level() const override { return level; }
  NodeId node_id() const override { return NodeId(1); }

  rt::Task<Result<void>> barrier(MonoTime, std::vector<api::NamedTopic> about) override {
    ++barriers;
    last_barrier_about = std::move(about);
    co_await rt::yield(loop_);
    if (unseen_change) std::exchange(unseen_change, nullptr)();
    if (failure) co_return fail(*failure, "told to fail");
    co_return Result<void>();
  }

  rt::Task<std::vector<api::ProduceOutcome>> produce(std::vector<api::ProduceItem> items,
                                                     MonoTime deadline) override {
    ++produce_calls;
    std::vector<api::ProduceOutcome> out(items.size());
    for (std::size_t i = 0; i < items.size(); ++i) out[i] = append(items[i]);
    if (!co_await pass_gate(deadline)) {
      for (auto& o : out) o = {{.failure = Error{ErrorCode::timed_out, "held"}}};
      co_return out;
    }
    changed_.notify_all();
    co_return out;
  }

  rt::Task<std::vector<api::FetchedPartition>> fetch(std::vector<api::FetchItem> items,
                                                     api::FetchOptions options,
                                                     const bool* cancelled) override {
    for (;;) {
      std::vector<api::FetchedPartition> out;
      std::size_t bytes = 0;
      bool error = false;
      for (const api::FetchItem& item : items) {
        out.push_back(read(item, options, bytes));
        bytes += out.back().records.size();
        error |= !out.back().ok();
      }
      const bool stop = cancelled != nullptr && *cancelled;
      if (error || stop || bytes >= options.bytes_min || loop_.now() >= options.deadline)
        co_return out;
      ++parked;
      co_await changed_.wait_until(options.deadline);
      --parked;
    }
  }
  void wake_parked() override { changed_.notify_all(); }

  rt::Task<std::vector<api::TimestampAnswer>> find_timestamps(
      std::vector<api::TimestampQuery> queries, MonoTime) override {
    std::vector<api::TimestampAnswer> out(queries.size());
    for (std::size_t i = 0; i < queries.size(); ++i) {
      if (failure) {
        out[i].failure = Error{*failure, "told to fail"};
        continue;
      }
      std::int64_t best = -1;
      for (const Batch& b : logs_[queries[i].at]) {
        const bool max = queries[i].timestamp_ms == api::kQueryMaxTimestamp;
        if (max ? b.max_timestamp <= best : b.max_timestamp < queries[i].timestamp_ms) continue;
        best = b.max_timestamp;
        out[i].offset = Offset(b.base);
        out[i].timestamp_ms = best;
        if (!max) break;
      }
    }
    co_return out;
  }

  rt::Task<std::vector<api::CreateTopicOutcome>> create_topics(std::vector<api::NewTopic> topics,
                                                               MonoTime deadline) override {
    std::vector<api::CreateTopicOutcome> out(topics.size());
    for (std::size_t i = 0; i < topics.size(); ++i) {
      if (failure) {
        out[i].failure = Error{*failure, "told to fail"};
      } else if (state.find(topics[i].name)) {
        out[i].refusal = api::Refusal::topic_exists;
      } else {
        out[i].id = state.add_topic(topics[i].name, topics[i].partitions, topics[i].configs);
        state.find(topics[i].name)->replication_factor = topics[i].replication_factor;
      }
    }
    co_await pass_gate(deadline);
    co_return out;
  }
  rt::Task<std::vector<api::Outcome>> delete_topics(std::vector<TopicId> topics,
                                                    MonoTime) override {
    std::vector<api::Outcome> out(topics.size());
    for (std::size_t i = 0; i < topics.size(); ++i) {
      if (state.find(topics[i]))
        state.remove_topic(topics[i]);
      else
        out[i].refusal = api::Refusal::unknown_topic;
    }
    co_await rt::yield(loop_);
    co_return out;
  }
  rt::Task<std::vector<api::Outcome>> create_partitions(std::vector<api::GrowTopic> topics,
                                                        MonoTime) override {
    std::vector<api::Outcome> out(topics.size());
    for (std::size_t i = 0; i < topics.size(); ++i) state.grow(topics[i].id, topics[i].partitions);
    co_await rt::yield(loop_);
    co_return out;
  }
  rt::Task<std::vector<api::Outcome>> alter_configs(std::vector<api::AlterConfig> changes,
                                                    MonoTime) override {
    std::vector<api::Outcome> out;
    for (const api::AlterConfig& change : changes) {
      if (before_alter) before_alter();
      out.push_back(alter(change));
    }
    co_await rt::yield(loop_);
    co_return out;
  }
  rt::Task<std::vector<api::DeleteRecordsOutcome>> delete_records(
      std::vector<api::DeleteRecordsItem> items, MonoTime) override {
    std::vector<api::DeleteRecordsOutcome> out(items.size());
    for (std::size_t i = 0; i < items.size(); ++i) {
      api::PartitionInfo* log = state.log(items[i].at);
      Offset before = items[i].before.value == -1 ? log->end : items[i].before;
      if (before > log->end) {
        out[i].refusal = api::Refusal::offset_out_of_range;
        continue;
      }
      log->start = std::max(log->start, before);
      out[i].log_start = log->start;
    }
    co_await rt::yield(loop_);
    co_return out;
  }
  rt::Task<api::Outcome> raise_feature_level(FeatureLevel asked, MonoTime) override {
    co_await rt::yield(loop_);
    if (failure) co_return api::Outcome{.failure = Error{*failure, "told to fail"}};
    level = asked;
    co_return api::Outcome{};
  }
  rt::Task<api::Outcome> expire_broker(NodeId node, MonoTime) override {
    co_await rt::yield(loop_);
    if (failure) co_return api::Outcome{.failure = Error{*failure, "told to fail"}};
    co_return api::Outcome{.refusal = state.remove_broker(node) ? api::Refusal::none
                                                                : api::Refusal::not_found};
  }
  rt::Task<Result<ProducerId>> new_producer_id(MonoTime) override {
    co_await rt::yield(loop_);
    if (failure) co_return fail(*failure, "told to fail");
    co_return ProducerId(next_producer_++);
  }

 private:
  struct Batch {
    std::int64_t base;
    std::int32_t records;
    std::int64_t max_timestamp;
    SharedBytes bytes;
  };

  rt::Task<bool> pass_gate(MonoTime deadline) {
    while (held && loop_.now() < deadline) co_await gate_.wait_until(deadline);
    co_return !held;
  }

  api::ProduceOutcome append(const api::ProduceItem& item) {
    if (failure) return {{.failure = Error{*failure, "told to fail"}}};
    api::PartitionInfo* log = state.log(item.at);
    if (!log) return {{.refusal = api::Refusal::unknown_topic}};
    if (refuse_produce) {
      api::Refusal refusal = refuse_produce(item);
      if (refusal != api::Refusal::none) return {{.refusal = refusal}, Offset(-1), log->start};
    }
    SharedBytes copy = SharedBytes::copy_of(item.batch.view());
    const std::uint64_t wire = std::byteswap(static_cast<std::uint64_t>(log->end.value));
    std::memcpy(copy.mutable_view().data(), &wire, 8);
    logs_[item.at].push_back({log->end.value, item.info.records, item.info.max_timestamp_ms, copy});
    const Offset base = log->end;
    log->end = log->last_stable = Offset(base.value + item.info.records);
    log->bytes += item.batch.size();
    log->max_timestamp_ms = std::max(log->max_timestamp_ms, item.info.max_timestamp_ms);
    appended.push_back(item.at);
    return {{}, base, log->start};
  }

  api::FetchedPartition read(const api::FetchItem& item, const api::FetchOptions& options,
                             std::size_t so_far) {
    api::FetchedPartition out;
    if (failure) {
      out.failure = Error{*failure, "told to fail"};
      return out;
    }
    const api::PartitionInfo* log = state.log(item.at);
    if (!log) {
      out.refusal = api::Refusal::unknown_topic;
      return out;
    }
    out.info = *log;
    if (item.offset < log->start || item.offset > log->end) {
      out.refusal = api::Refusal::offset_out_of_range;
      return out;
    }
    for (const Batch& batch : logs_[item.at]) {
      if (batch.base + batch.records <= item.offset.value) continue;
      const std::size_t size = out.records.size() + batch.bytes.size();
      const bool first = so_far == 0 && out.records.empty();
      if (!first && (size > item.bytes_max || so_far + size > options.bytes_max)) break;
      out.records.append(batch.bytes);
    }
    return out;
  }

  api::Outcome alter(const api::AlterConfig& change) {
    if (failure) return {.failure = Error{*failure, "told to fail"}};
    if (change.resource == api::ConfigResource::topic) {
      api::TopicInfo* topic = state.find(change.name);
      if (!topic) return {.refusal = api::Refusal::unknown_topic};
      if (change.guard_version != -1 && change.guard_version != topic->config_version)
        return {.refusal = api::Refusal::guard_mismatch};
      for (const auto& [key, value] : change.changes)
        FakeCatalog::change(topic->configs, key, value);
      ++topic->config_version;
      return {};
    }
    if (change.resource != api::ConfigResource::broker) {
      const auto type = change.resource;
      if (change.guard_version != -1 &&
          change.guard_version != state.resource_config_version(type, change.name))
        return {.refusal = api::Refusal::guard_mismatch};
      for (const auto& [key, value] : change.changes)
        state.change_resource(type, change.name, key, value);
      return {};
    }
    const NodeId node(change.name.empty() ? -1 : std::stoi(change.name));
    if (change.guard_version != -1 && change.guard_version != state.broker_config_version(node))
      return {.refusal = api::Refusal::guard_mismatch};
    for (const auto& [key, value] : change.changes) state.change_broker_config(node, key, value);
    return {};
  }

  rt::Loop& loop_;
  rt::Event changed_;
  rt::Event gate_;
  std::map<PartitionRef, std::deque<Batch>> logs_;
  std::int64_t next_producer_ = 1000;
};

}  // namespace weir::broker::testing
