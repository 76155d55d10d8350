// What clients meet while commits lag so far that producers have used up their memory.
#include <gtest/gtest.h>

#include <algorithm>
#include <deque>

#include "broker/handlers/handlers.h"
#include "broker/testing/batches.h"
#include "broker/testing/echo_table.h"
#include "broker/testing/rig.h"
#include "wire/fetch.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using testing::echo_request;
using testing::RawClient;
using testing::Rig;

constexpr std::size_t kMemory = std::size_t{16} << 20;
constexpr std::size_t kRequestBytes = std::size_t{256} << 10;

/// Sends Produce requests that each take `wait_ms`, from a new connection.
RawClient flood(Rig& rig, int requests, std::int32_t wait_ms) {
  RawClient client = rig.connect();
  for (int i = 0; i < requests; ++i)
    client.send(echo_request(testing::kAppend, wait_ms, i, kRequestBytes));
  return client;
}

std::int64_t gauge(Rig& rig, std::string_view name) { return rig.metrics.gauge(name, "").value(); }

class FullOfRecords : public ::testing::Test {
 protected:
  FullOfRecords() { rig_.world.run_for(5s); }

  Rig rig_{testing::echo_table(), {.memory = kMemory}};
  RawClient producer_ = flood(rig_, 20, 30'000);
  RawClient consumer_ = rig_.connect("consumer");
};

TEST_F(FullOfRecords, the_gauges_show_the_backlog_until_it_is_gone) {
  EXPECT_GT(gauge(rig_, "weir_backlog_bytes"), std::int64_t{kMemory / 5});
  EXPECT_EQ(gauge(rig_, "weir_connections_waiting_for_memory"), 1);
  rig_.world.run_for(90s);
  EXPECT_EQ(gauge(rig_, "weir_backlog_bytes"), 0);
  EXPECT_EQ(gauge(rig_, "weir_connections_waiting_for_memory"), 0);
}

TEST_F(FullOfRecords, a_large_request_of_a_consumer_passes) {
  consumer_.send(echo_request(testing::kRead, 0, 1, 2 * kSmallRequestBytesMax));
  EXPECT_TRUE(consumer_.next_frame(5s));
}

TEST_F(FullOfRecords, a_request_whose_length_comes_alone_passes) {
  const std::string request = echo_request(testing::kRead, 0, 1);
  for (const char byte : request.substr(0, 6)) {
    consumer_.send(std::string(1, byte));
    rig_.world.run_for(100ms);
  }
  consumer_.send(request.substr(6));
  EXPECT_TRUE(consumer_.next_frame(5s));
}

TEST_F(FullOfRecords, a_produce_whose_length_comes_alone_does_not_pass) {
  const std::string request = echo_request(testing::kAppend, 0, 1);
  consumer_.send(request.substr(0, 4));
  rig_.world.run_for(100ms);
  consumer_.send(request.substr(4));
  EXPECT_FALSE(consumer_.next_frame(5s));
  EXPECT_TRUE(consumer_.next_frame(60s));
}

TEST_F(FullOfRecords, a_stop_blames_no_client) {
  rig_.node.spawn([](Rig* rig) -> rt::Task<void> { co_return rig->memory.stop(); }(&rig_));
  rig_.drain(60s);
  EXPECT_TRUE(producer_.next_frame(1s));
  EXPECT_EQ(rig_.metrics.counter("weir_connections_closed_for_cause_total", "").value(), 0U);
}

TEST(Overload, producers_take_turns_however_much_each_has_to_send) {
  Rig rig(testing::echo_table(), {.memory = kMemory});
  std::deque<RawClient> producers;
  producers.push_back(flood(rig, 120, 3000));
  rig.world.run_for(1s);
  for (int i = 0; i < 3; ++i) producers.push_back(flood(rig, 40, 3000));
  const auto answers = [&] {
    std::vector<int> out;
    for (RawClient& producer : producers) {
      out.push_back(0);
      while (producer.next_frame(0s)) ++out.back();
    }
    return out;
  };
  rig.world.run_for(4s);
  answers();
  rig.world.run_for(18s);
  const auto [least, most] = std::ranges::minmax(answers());
  EXPECT_GT(least, 10);
  EXPECT_LE(most - least, 2);
}

TEST(Overload, a_wide_fetch_passes_producers_that_name_many_partitions) {
  constexpr std::int32_t kPartitions = 200;
  Rig rig(handler_table(), {.memory = kMemory});
  rig.engine.state.add_topic("t", kPartitions);
  rig.engine.held = true;
  wire::ProduceRequest produce{.acks = -1, .timeout_ms = 100'000};
  wire::FetchRequest fetch{.max_wait_ms = 0, .min_bytes = 1, .max_bytes = 1 << 20};
  produce.topic_data.push_back({.name = "t"});
  fetch.topics.push_back({.topic = "t"});
  for (std::int32_t p = 0; p < kPartitions; ++p) {
    produce.topic_data[0].partition_data.push_back(
        {p, BytesChain(testing::make_batch({.value_bytes = 1}))});
    fetch.topics[0].partitions.push_back({.partition = p, .partition_max_bytes = 1 << 20});
  }
  std::deque<RawClient> producers;
  for (int i = 0; i < 30; ++i) producers.emplace_back(rig.connect()).send(produce, 9);
  rig.world.run_for(5s);
  EXPECT_LT(rig.engine.produce_calls, 30);
  RawClient consumer = rig.connect("consumer");
  consumer.send(fetch, 12);
  EXPECT_TRUE(consumer.next_frame(5s));
  rig.node.spawn([](Rig* r) -> rt::Task<void> { co_return r->engine.release(); }(&rig));
  for (RawClient& producer : producers) EXPECT_TRUE(producer.next_frame(5s));
}

}  // namespace
}  // namespace weir::broker::handlers
