// Gateways, an old gateway and faults at random, on one partition.
#include <algorithm>
#include <deque>
#include <map>

#include "gateway/records/records_for_test.h"

namespace weir::gateway::test {
namespace {

using nats::sim::Fate;

/// A writer's batches have this much times its number, plus their own, as their timestamps.
constexpr std::int64_t kWriter = 1'000'000;
constexpr int kBatches = 60;

/// `--gtest_repeat=100 --gtest_shuffle` tries other seeds.
std::uint64_t seed() {
  if (!GTEST_FLAG_GET(shuffle)) return 1;
  return static_cast<std::uint64_t>(testing::UnitTest::GetInstance()->random_seed());
}

struct Writer {
  std::int64_t number = 0;
  int sent = 0;
  Gateway* at = nullptr;
  /// Each attempt has an outcome of its own, since an earlier one may still end.
  std::deque<api::ProduceOutcome> attempts = {};
};

class RacesTest : public RecordsTest {
 protected:
  /// An idempotent producer repeats its batch anywhere until it is acknowledged.
  void step(Writer& writer) {
    if (writer.at != nullptr) {
      const api::ProduceOutcome& outcome = writer.attempts.back();
      if (!outcome.settled && !outcome.failure) return;
      ASSERT_EQ(outcome.refusal, api::Refusal::none);
      if (outcome.ok()) acknowledged[writer.number * kWriter + writer.sent++] = outcome.base_offset;
      writer.at = nullptr;
    }
    if (writer.sent == kBatches) return;
    writer.at = gateways[random.below(2)];
    writer.at->begin({.records = 3,
                      .producer = 1'000 + writer.number,
                      .sequence = 3 * writer.sent,
                      .timestamp_ms = writer.number * kWriter + writer.sent},
                     writer.attempts.emplace_back());
  }

  /// An old gateway reads the last message, and publishes a while later without a condition.
  void step_old_gateway() {
    if (old_base) {
      store({.base = *old_base,
             .records = 1 + static_cast<int>(random.below(6)),
             .producer = 1,
             .sequence = 0,
             .timestamp_ms = old_sent++});
      (void)nats.client.publish({"_kafka.tail.kafka-t-0"});
      old_base.reset();
    } else if (old_sent < 3 * kBatches) {
      const auto& messages = model.stream(kStream)->messages;
      old_base = messages.empty() ? 0 : parse_message(messages.rbegin()->second).end.value;
    }
  }

  void kill_one() {
    Gateway*& gateway = gateways[random.below(2)];
    for (Writer& writer : writers)
      if (writer.at == gateway) writer.at = nullptr;
    gateway->node.kill();
    faulty = false;
    gateway = &start(random.below(2) * 100'000);
    faulty = true;
  }

  rt::Task<void> consume(Gateway& gateway, std::int64_t offset) {
    const auto answers = co_await gateway.fetching(offset, 50ms, 500);
    visit_batches(answers.front().records.flatten().view(), [&](const record::BatchView& batch) {
      served.push_back({batch.base_offset().value, batch.max_timestamp().value});
      return true;
    });
  }

  void read_somewhere() {
    Gateway& gateway = *gateways[random.below(2)];
    const auto offset = static_cast<std::int64_t>(random.below(3 * acknowledged.size() + 1));
    gateway.node.spawn(consume(gateway, offset));
  }

  void race() {
    gateways = {&start(), &start()};
    nats.server.set_hook([this](const nats::sim::Request&) {
      if (!faulty || random.below(120) != 0) return Fate{};
      return Fate{static_cast<Fate::Kind>(random.below(6)),
                  Duration(random.below(2) * random.below(50) * 100ms)};
    });
    const auto unfinished = [](const Writer& writer) { return writer.sent < kBatches; };
    for (int steps = 0; std::ranges::any_of(writers, unfinished); ++steps) {
      ASSERT_LT(steps, 1'000'000);
      for (Writer& writer : writers) ASSERT_NO_FATAL_FAILURE(step(writer));
      if (random.below(6) == 0) step_old_gateway();
      if (random.below(400) == 0) kill_one();
      if (random.below(20) == 0) read_somewhere();
      nats.world.run_for(random.below(50) == 0 ? 200ms : 500us);
    }
    faulty = false;
    nats.world.run_for(10s);
  }

  rt::SeededRandom random{seed()};
  bool faulty = true;
  std::array<Gateway*, 2> gateways{};
  std::array<Writer, 3> writers{{{1}, {2}, {3}}};
  std::optional<std::int64_t> old_base;
  std::int64_t old_sent = 0;
  std::map<std::int64_t, Offset> acknowledged;
  std::vector<Seen> served;
};

INSTANTIATE_TEST_SUITE_P(Servers, RacesTest,
                         testing::Values(nats::sim::kOldServer, nats::sim::kNewServer));

TEST_P(RacesTest, nothing_is_lost_doubled_or_reordered) {
  SCOPED_TRACE("seed " + std::to_string(seed()));
  if (random.below(2) == 0) {
    make_stream({.replicas = 3});
    model.set_commit_delay(300us);
    model.set_replica_lag(2ms);
  }
  ASSERT_NO_FATAL_FAILURE(race());
  const std::vector<Seen> log = start(0).read_all();
  std::map<std::int64_t, std::int64_t> next, by_offset;
  for (const Seen& seen : log) {
    ASSERT_EQ(seen.timestamp_ms % kWriter, next[seen.timestamp_ms / kWriter]++) << seen;
    by_offset[seen.offset] = seen.timestamp_ms;
  }
  EXPECT_EQ(next, (std::map<std::int64_t, std::int64_t>{
                      {0, old_sent}, {1, kBatches}, {2, kBatches}, {3, kBatches}}));
  for (const auto& [timestamp, offset] : acknowledged)
    EXPECT_EQ(by_offset[offset.value], timestamp);
  EXPECT_FALSE(served.empty());
  for (const Seen& seen : served) EXPECT_EQ(by_offset[seen.offset], seen.timestamp_ms);
  for (Gateway* gateway : gateways) EXPECT_EQ(gateway->read_all(), log);
}

}  // namespace
}  // namespace weir::gateway::test
