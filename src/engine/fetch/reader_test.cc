// Readers of data that is not in memory, at a broker whose cache is small.
#include <gtest/gtest.h>

#include <algorithm>

#include "engine/testing/cluster_fixture.h"

namespace weir::engine {
namespace {

using testing::batch_of;
using testing::EngineNode;
using testing::values_of;

constexpr std::size_t kCacheBytes = 1u << 20;
constexpr std::size_t kValueBytes = 50'000;
constexpr int kPartitions = 30;

/// A broker whose pool and log a test can look at.
struct SmallBroker final : Logger {
  SmallBroker(rt::sim::SimNode& node, testing::SharedStores stores)
      : engine({.loop = node.loop(),
                .random = node.random(),
                .store = stores.store,
                .log = stores.log,
                .cache_pool = pool,
                .witness = nullptr,
                .logger = *this,
                .metrics = metrics},
               testing::quick_options("b")) {}
  void write(LogLevel, std::string_view event, std::initializer_list<LogField> fields) override {
    log += format_log_line(event, fields) + "\n";
  }

  std::string log;
  Metrics metrics;
  MemoryPool pool{"cache", kCacheBytes};
  ClusterEngine engine;
};

class ReaderTest : public testing::ClusterFixture {
 protected:
  EngineNode& start_writer() {
    Options options = testing::quick_options("a");
    options.inline_bytes = 0;
    return start("a", options);
  }
  api::PartitionRef at(int partition) const { return {topic_, PartitionIndex(partition)}; }
  void write(int partition, std::size_t bytes) {
    ASSERT_TRUE(produce("a", a_, batch_of(at(partition), {std::string(bytes, 'x')})).ok());
  }
  void start_reader() {
    rt::sim::SimNode& host = world_.start_node({.host = "b"});
    b_ = &host.make<SmallBroker>(host, testing::SharedStores{store_, log_});
    ASSERT_TRUE(get(host, b_->engine.start(soon("b"))).has_value());
  }
  rt::Task<api::FetchedPartition> read(int partition, std::int64_t offset) {
    const api::FetchOptions options{.bytes_max = 1u << 30, .deadline = node("b").loop().now()};
    auto got =
        co_await b_->engine.fetch({{at(partition), Offset(offset), 1u << 30}}, options, nullptr);
    peak_ = std::max(peak_, b_->pool.used());
    co_return std::move(got.front());
  }
  /// Keeps each answer for a while, as a socket does.
  rt::Task<void> read_slowly(int partition, std::int64_t end) {
    for (std::int64_t offset = 0; offset < end;) {
      const api::FetchedPartition got = co_await read(partition, offset);
      EXPECT_TRUE(got.ok());
      offset += std::ssize(values_of(got.records));
      co_await rt::sleep_for(node("b").loop(), 50ms);
    }
    ++finished_;
  }

  EngineNode& a_ = start_writer();
  TopicId topic_ = create_topic("a", a_, "orders", kPartitions);
  SmallBroker* b_ = nullptr;
  std::size_t peak_ = 0;
  int finished_ = 0;
};

TEST_F(ReaderTest, thirty_readers_get_everything_within_the_budget) {
  for (int i = 0; i < 8 * kPartitions; ++i) write(i % kPartitions, kValueBytes);
  start_reader();
  for (int p = 0; p < kPartitions; ++p) node("b").spawn(read_slowly(p, 8));
  EXPECT_TRUE(world_.run_while([&] { return finished_ < kPartitions; }, 4s));
  EXPECT_LE(peak_, kCacheBytes + kCacheBytes / 100);
}

TEST_F(ReaderTest, a_batch_larger_than_the_budget_gets_its_turn) {
  write(0, 2 * kCacheBytes);
  for (int i = 0; i < 200; ++i) write(1 + i % 5, kValueBytes);
  start_reader();
  for (int p = 1; p <= 5; ++p) node("b").spawn(read_slowly(p, 40));
  EXPECT_GT(get(node("b"), read(0, 0)).records.size(), 2 * kCacheBytes);
  EXPECT_EQ(finished_, 0) << "it did not wait for the others to end";
  EXPECT_TRUE(world_.run_while([&] { return finished_ < 5; }, 10s));
}

TEST_F(ReaderTest, an_answer_is_empty_while_unsent_ones_hold_the_budget) {
  for (int p = 0; p < 3; ++p) write(p, kCacheBytes * 2 / 5);
  start_reader();
  std::vector<api::FetchedPartition> unsent = {get(node("b"), read(0, 0)),
                                               get(node("b"), read(1, 0))};
  const api::FetchedPartition third = get(node("b"), read(2, 0));
  EXPECT_TRUE(third.ok());
  EXPECT_TRUE(third.records.empty());
  unsent.clear();
  EXPECT_FALSE(get(node("b"), read(2, 0)).records.empty());
}

TEST_F(ReaderTest, unsent_answers_of_the_tail_do_not_add_up) {
  start_reader();
  std::vector<api::FetchedPartition> unsent;
  for (int p = 0; p < 8; ++p) {
    get(node("b"),
        b_->engine.produce({batch_of(at(p), {std::string(kCacheBytes / 4, 'x')})}, soon("b")));
    unsent.push_back(get(node("b"), read(p, 0)));
  }
  EXPECT_LE(peak_, kCacheBytes + kCacheBytes / 4);
}

TEST_F(ReaderTest, a_lost_object_is_logged_with_its_topic_and_the_way_past_it) {
  write(3, 100);
  const std::string name = get(node("a"), store_.list("data/", ""))->objects.at(0).name;
  write(3, 100);
  ASSERT_TRUE(get(node("a"), store_.remove({name})).has_value());
  start_reader();
  EXPECT_TRUE(get(node("b"), read(3, 0)).failure.has_value());
  EXPECT_NE(b_->log.find("topic=orders"), std::string::npos) << b_->log;
  EXPECT_NE(b_->log.find("--topic orders --partition 3 --to 1"), std::string::npos);
  EXPECT_EQ(values_of(get(node("b"), read(3, 1)).records).size(), 1u);
}

}  // namespace
}  // namespace weir::engine
