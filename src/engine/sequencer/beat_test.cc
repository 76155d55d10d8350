#include "engine/sequencer/beat.h"

#include <gtest/gtest.h>

namespace weir::engine {
namespace {

Options on_s3() {
  Options options;
  options.beat.on = true;
  options.flush_interval_min = 150ms;
  options.flush_interval_max = 500ms;
  options.inline_bytes = 640u << 10;
  return options;
}

BeatLoad megabytes(double rate, std::size_t uploaders = 1, std::size_t rivals = 0) {
  return {rate * 1e6, rate * 1e6, uploaders, rivals};
}

TEST(BeatTest, the_length_falls_with_the_load_and_rises_with_the_uploaders) {
  const Options options = on_s3();
  EXPECT_EQ(beat_length(options, megabytes(0), true), 285ms);
  EXPECT_EQ(beat_length(options, megabytes(1), true), 285ms);
  EXPECT_EQ(beat_length(options, megabytes(12, 3), false) / 1ms, 207);
  EXPECT_EQ(beat_length(options, megabytes(12, 1), false), 150ms);
  EXPECT_EQ(beat_length(options, megabytes(1'000, 6), false), 150ms);
}

TEST(BeatTest, a_broker_with_rivals_may_wait_longer) {
  EXPECT_EQ(beat_length(on_s3(), megabytes(0.3, 1, 2), true), 500ms);
}

TEST(BeatTest, the_shortest_flush_interval_counts_more_than_the_usual_length) {
  Options options = on_s3();
  options.flush_interval_min = 500ms;
  EXPECT_EQ(beat_length(options, megabytes(100), false), 500ms);
}

TEST(BeatTest, a_budget_sets_the_length_up_to_five_seconds) {
  Options options = on_s3();
  options.beat.requests_per_second = 1;
  EXPECT_EQ(beat_length(options, megabytes(0), true), 1250ms);
  EXPECT_EQ(beat_length(options, megabytes(0, 30), false), 5s);
}

TEST(BeatTest, records_leave_the_entries_at_one_load_and_return_at_a_lower_one) {
  const Options options = on_s3();
  EXPECT_TRUE(travels_inline(options, megabytes(3), true));
  EXPECT_FALSE(travels_inline(options, megabytes(3.5), true));
  EXPECT_FALSE(travels_inline(options, megabytes(3), false));
  EXPECT_TRUE(travels_inline(options, megabytes(2), false));
  EXPECT_FALSE(travels_inline(options, megabytes(2, 1, 5), true)) << "rivals bring as much";
}

TEST(BeatTest, it_comes_at_once_after_a_pause_and_measures_a_steady_load) {
  const Options options = on_s3();
  Beat beat(options);
  MonoTime now = MonoTime{} + 1h;
  EXPECT_LE(beat.due(), now);
  for (int i = 0; i < 100; ++i) {
    const auto bytes = static_cast<std::uint64_t>(4'000 * (beat.length() / 1ms));
    for (const char* name : {"a_______________", "b_______________", "c_______________"}) {
      const Incarnation broker = Incarnation::from_bytes(as_bytes(name));
      beat.ask(broker, {bytes, bytes, broker}, now);
    }
    now = std::max(now, beat.due());
    beat.strike(now, 0);
  }
  EXPECT_FALSE(beat.is_inline());
  EXPECT_NEAR(static_cast<double>(beat.length() / 1ms), 208, 3);
  EXPECT_EQ(beat.takers().size(), 3u);
}

}  // namespace
}  // namespace weir::engine
