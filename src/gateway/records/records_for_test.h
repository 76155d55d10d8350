// Gateways that consist of Records alone, on the JetStream model, and a writer like an old gateway.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>

#include "gateway/records/batches_for_test.h"
#include "gateway/records/records.h"
#include "nats/sim/fixture_for_test.h"

namespace weir::gateway::test {

inline constexpr const char* kStream = "kafka-t-0";
inline constexpr const char* kSubject = "kafka.t.0";
inline constexpr api::PartitionRef kAt{TopicId{{1}}, PartitionIndex(0)};

struct Directory final : StreamDirectory {
  const api::TopicInfo* topic(TopicId id) const override { return id == info.id ? &info : nullptr; }
  std::string stream_name(const api::TopicInfo&, PartitionIndex partition) const override {
    return "kafka-t-" + std::to_string(partition.value);
  }
  const std::string& cluster_id() const override { return info.name; }
  LeaderEpoch placement_epoch() const override { return LeaderEpoch(7); }
  rt::Task<Result<void>> catch_up(MonoTime) override { co_return Result<void>(); }
  void stream_is_missing(api::PartitionRef) override { ++missing; }

  api::TopicInfo info{.id = kAt.topic, .name = "t", .partitions = 1};
  int missing = 0;
};

/// A batch as a consumer sees it. Tests tell batches apart by their timestamps.
struct Seen {
  std::int64_t offset = 0;
  std::int64_t timestamp_ms = 0;

  friend bool operator==(const Seen&, const Seen&) = default;
  friend std::ostream& operator<<(std::ostream& out, const Seen& seen) {
    return out << seen.timestamp_ms << "@" << seen.offset;
  }
};

inline api::ProduceItem item_of(const Made& made, api::PartitionRef at = kAt) {
  return {.at = at,
          .batch = batch_of(made),
          .info = {.records = made.records,
                   .producer = ProducerId(made.producer),
                   .epoch = ProducerEpoch(made.epoch),
                   .base_sequence = made.sequence}};
}

/// A process of its own, which a test may kill.
struct Gateway {
  Gateway(nats::sim::Fixture& fixture, rt::sim::SimNode& on, std::size_t cache_bytes)
      : nats(fixture), node(on), pool("cache", cache_bytes) {}

  MonoTime soon(Duration wait = 5s) const { return node.mono_now() + wait; }
  template <class T>
  T run(rt::Task<T> task) {
    return nats.run(node, std::move(task));
  }

  api::ProduceOutcome produce(const Made& made, Duration wait = 30s) {
    return run(records.produce({item_of(made)}, soon(wait))).front();
  }
  /// Begins a produce, whose outcome appears in `outcome`.
  void begin(const Made& made, api::ProduceOutcome& outcome) {
    node.spawn(keep(records.produce({item_of(made)}, soon(30s)), outcome));
  }
  rt::Task<std::vector<api::FetchedPartition>> fetching(std::int64_t offset, Duration wait,
                                                        std::uint32_t bytes = 1u << 20) {
    return records.fetch({{kAt, Offset(offset), bytes}},
                         {.bytes_max = bytes, .deadline = soon(wait)}, nullptr);
  }
  api::FetchedPartition fetch(std::int64_t offset, std::uint32_t bytes = 1u << 20) {
    return run(fetching(offset, 0s, bytes)).front();
  }
  api::PartitionInfo info() {
    const Result<void> proved = run(records.catch_up({kAt}, soon(30s)));
    EXPECT_TRUE(proved.has_value()) << proved.error().message;
    return *records.partition(kAt);
  }
  /// Returns the batches of the whole partition, or of what follows `offset`.
  std::vector<Seen> read_all(std::int64_t offset = 0) {
    const api::PartitionInfo bounds = info();
    std::vector<Seen> seen;
    for (offset = std::max(offset, bounds.start.value); offset < bounds.end.value;) {
      const api::FetchedPartition got = fetch(offset);
      if (got.records.empty()) {
        ADD_FAILURE() << "nothing at " << offset << (got.failure ? got.failure->message : "");
        break;
      }
      visit_batches(got.records.flatten().view(), [&](const record::BatchView& batch) {
        seen.push_back({batch.base_offset().value, batch.max_timestamp().value});
        offset = batch.last_offset().value + 1;
        return true;
      });
    }
    return seen;
  }
  api::TimestampAnswer find(std::int64_t timestamp_ms) {
    return run(records.find_timestamps({{kAt, timestamp_ms}}, soon())).front();
  }
  api::DeleteRecordsOutcome delete_before(std::int64_t offset) {
    return run(records.delete_records({{kAt, Offset(offset)}}, soon())).front();
  }
  std::uint64_t count(std::string_view counter) {
    return metrics.counter("weir_gateway_" + std::string(counter) + "_total", "").value();
  }

  template <class T>
  static rt::Task<void> keep(rt::Task<std::vector<T>> task, T& first) {
    first = (co_await std::move(task)).front();
  }

  nats::sim::Fixture& nats;
  rt::sim::SimNode& node;
  MemoryPool pool;
  nats::Client& client = nats::sim::Fixture::make_client(node);
  nats::JetStream jetstream{client};
  Directory directory;
  NullLogger logger;
  Metrics metrics;
  Records records{
      {node.loop(), node.random(), jetstream, jetstream, directory, pool, logger, metrics}, {}};
};

/// The parameter is the server's release.
class RecordsTest : public testing::TestWithParam<nats::Version> {
 protected:
  RecordsTest() { make_stream({}); }

  void make_stream(nats::StreamConfig config, nats::Sequence first = 1) {
    if (model.stream(kStream) != nullptr) model.delete_stream(kStream);
    config.name = kStream;
    if (config.subjects.empty()) config.subjects = {kSubject};
    ENSURE(model.create(std::move(config), first).has_value());
  }
  Gateway& start(std::size_t cache_bytes = 32u << 20) {
    rt::sim::SimNode& node = nats.world.start_node({.host = "g" + std::to_string(++started_)});
    Gateway& gateway = node.make<Gateway>(nats, node, cache_bytes);
    ENSURE(gateway.run(gateway.client.connect(gateway.soon(1min))).has_value());
    ENSURE(gateway.run(gateway.records.start(gateway.soon(1min))).has_value());
    ENSURE(gateway.run(gateway.client.flush(gateway.soon(1min))).has_value());
    return gateway;
  }
  nats::Sequence store(SharedBytes body) {
    return *model.append({.subject = kSubject, .body = std::move(body)});
  }
  nats::Sequence store(const Made& made) { return store(batch_of(made)); }
  /// Stores one record a message, whose timestamp is its offset, and returns what should be seen.
  std::vector<Seen> store_many(std::int64_t from, std::int64_t count, std::size_t value_bytes = 1) {
    std::vector<Seen> stored;
    for (std::int64_t i = from; i < from + count; ++i) {
      store({.base = i, .timestamp_ms = i, .value_bytes = value_bytes});
      stored.push_back({i, i});
    }
    return stored;
  }
  /// Gives the next appends these fates.
  void fate_of_appends(std::vector<nats::sim::Fate> fates) {
    nats.server.set_hook([fates, next = std::size_t{0}](const nats::sim::Request& request) mutable {
      if (request.message.subject != kSubject || next == fates.size()) return nats::sim::Fate{};
      return fates[next++];
    });
  }

  nats::sim::Fixture nats{{.version = GetParam(), .servers = 3}};
  nats::sim::Model& model = nats.model;

 private:
  int started_ = 0;
};

}  // namespace weir::gateway::test
