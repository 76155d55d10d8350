// How long producers wait on S3 where six brokers work together. Each test prints its figures.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdio>
#include <functional>

#include "engine/store_defaults.h"
#include "tests/sim/draw.h"
#include "tests/sim/timed_cluster.h"

namespace weir::sim {
namespace {

using objstore::StoreKind;

constexpr Duration kWarmUp = 5s;
constexpr std::size_t kMegabyte = 1'000'000;

TimedCluster::Options on_s3(StoreKind log, std::size_t bytes_per_second) {
  TimedCluster::Options options;
  engine::suit_stores(StoreKind::s3, log, options.engine);
  if (log == StoreKind::s3_express) options.log = {.write = {5ms, 20ms}, .read = {5ms, 20ms}};
  options.bytes_per_second = bytes_per_second;
  options.batch_bytes = bytes_per_second / 1'000;
  return options;
}

struct Millis {
  std::int64_t p50 = 0;
  std::int64_t p99 = 0;
  std::int64_t most = 0;
};

Millis summary_of(const char* what, std::vector<Duration> times) {
  std::ranges::sort(times);
  const Millis ms{times.at(times.size() / 2) / 1ms, times.at(times.size() * 99 / 100) / 1ms,
                  times.back() / 1ms};
  std::printf("%s, of %zu: p50 %ld ms, p99 %ld ms, at most %ld ms\n", what, times.size(), ms.p50, ms.p99,
              ms.most);
  return ms;
}

Millis acknowledgements(TimedCluster::Options options) {
  // The first merge would read records, which this bucket does not keep.
  const Duration time = options.engine.maintenance.merge_after - 2 * kWarmUp;
  TimedCluster cluster(std::move(options));
  cluster.run_for(kWarmUp);
  std::vector<Duration> waits;
  for (const TimedCluster::Answer& answer : cluster.run_for(time)) {
    EXPECT_TRUE(answer.ok);
    waits.push_back(answer.answered - answer.sent);
  }
  return summary_of("acknowledgements", std::move(waits));
}

TEST(GoalsTest, a_hundred_megabytes_a_second_are_acknowledged_in_time) {
  const Millis ms = acknowledgements(on_s3(StoreKind::s3, 100 * kMegabyte));
  EXPECT_LE(ms.p50, 350);
  EXPECT_LE(ms.p99, 650);
}

TEST(GoalsTest, a_fast_log_acknowledges_them_sooner) {
  const Millis ms = acknowledgements(on_s3(StoreKind::s3_express, 100 * kMegabyte));
  EXPECT_LE(ms.p50, 260);
  EXPECT_LE(ms.p99, 500);
}

/// A silence is a time in which a broker other than the first acknowledges nothing.
struct Silences {
  /// The hand-over lasts until the broker acknowledges a record that came after the fault.
  std::vector<Duration> in_hand_over;
  std::vector<Duration> afterwards;

  /// Adds the longest silence of each kind in the next seconds.
  void measure(TimedCluster& cluster) {
    const MonoTime struck = cluster.now();
    std::vector<MonoTime> last(TimedCluster::kBrokers, struck);
    std::vector<Duration*> longest(TimedCluster::kBrokers, &in_hand_over.emplace_back());
    afterwards.emplace_back();
    const auto note_end = [&](std::size_t broker, MonoTime at) {
      *longest[broker] = std::max(*longest[broker], at - std::exchange(last[broker], at));
    };
    for (const TimedCluster::Answer& answer : cluster.run_for(4s)) {
      if (answer.broker == 0) continue;
      EXPECT_TRUE(answer.ok);
      note_end(answer.broker, answer.answered);
      if (answer.sent > struck) longest[answer.broker] = &afterwards.back();
    }
    for (std::size_t broker = 1; broker < last.size(); ++broker) note_end(broker, cluster.now());
  }
};

struct Bounds {
  Duration in_hand_over = 1s;
  Duration afterwards = 1s;
};

/// Each seed strikes the sequencer at another moment of a beat, with records inline or packed.
void expect_hand_over(const std::function<void(TimedCluster&)>& strike, Bounds bounds = {}) {
  constexpr std::uint64_t kSeeds = 20;
  Silences silences;
  for (std::uint64_t seed = 1; seed <= kSeeds; ++seed) {
    TimedCluster::Options options = on_s3(StoreKind::s3, (seed % 2 == 0 ? 1 : 12) * kMegabyte);
    options.seed = seed;
    TimedCluster cluster(std::move(options));
    cluster.run_for(kWarmUp + between(cluster.node(0).random(), 0s, 1s));
    ASSERT_TRUE(cluster.is_sequencer(0)) << "seed " << seed;
    strike(cluster);
    silences.measure(cluster);
  }
  EXPECT_LE(summary_of("hand-over", silences.in_hand_over).most, bounds.in_hand_over / 1ms);
  EXPECT_LE(summary_of("afterwards", silences.afterwards).most, bounds.afterwards / 1ms);
}

TEST(GoalsTest, commits_resume_within_a_second_after_the_sequencer_stops) {
  expect_hand_over([](TimedCluster& cluster) { cluster.stop(0); });
}

TEST(GoalsTest, commits_resume_within_a_second_after_the_sequencer_is_killed) {
  expect_hand_over([](TimedCluster& cluster) { cluster.node(0).kill(); });
}

TEST(GoalsTest, commits_resume_within_a_second_after_the_sequencer_is_paused) {
  expect_hand_over([](TimedCluster& cluster) { cluster.node(0).pause(); });
}

// The old sequencer goes on writing for itself, and races the new one for every position.
TEST(GoalsTest, commits_resume_within_two_seconds_after_the_sequencer_loses_its_peers) {
  expect_hand_over([](TimedCluster& cluster) { cluster.cut_off_from_peers(0); }, {.in_hand_over = 2s, .afterwards = 2s});
}

// The sequencer is the packer of its zone too, and its neighbour waits a second for an upload.
TEST(GoalsTest, commits_resume_a_little_later_after_the_sequencer_loses_its_store) {
  expect_hand_over([](TimedCluster& cluster) { cluster.cut_off_from_store(0); }, {.in_hand_over = 1500ms});
}

}  // namespace
}  // namespace weir::sim
