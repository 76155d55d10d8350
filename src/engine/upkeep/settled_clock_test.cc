#include "engine/upkeep/settled_clock.h"

#include <gtest/gtest.h>

namespace weir::engine {
namespace {

class SettledClockTest : public ::testing::Test {
 protected:
  SettledClockTest() { error_told(0s, 0s); }

  /// How wrong the time is that is told after `elapsed`, when the wall clock is wrong by `error`.
  Duration error_told(Duration elapsed, Duration error) {
    const std::int64_t right_ms = 1'700'000'000'000 + elapsed / 1ms;
    return (clock_.read(WallMillis(right_ms + error / 1ms), MonoTime() + elapsed) - right_ms) * 1ms;
  }

  SettledClock clock_;
};

TEST_F(SettledClockTest, two_jumps_of_less_than_an_hour_count_ten_minutes_after_the_second) {
  EXPECT_EQ(error_told(1min, 20min), 0s);
  EXPECT_EQ(error_told(2min, 50min), 0s);
  EXPECT_EQ(error_told(11min, 50min), 0s);
  EXPECT_EQ(error_told(12min, 50min), 50min);
}

TEST_F(SettledClockTest, a_second_jump_does_not_stand_in_for_the_settling_of_a_large_one) {
  EXPECT_EQ(error_told(1s, 200h), 200h) << "the fold lets this one settle";
  EXPECT_EQ(error_told(2s, 200h + 11min), 200h);
}

TEST_F(SettledClockTest, drift_and_steps_back_are_told_at_once) {
  EXPECT_EQ(error_told(1min, 1s), 1s);
  EXPECT_EQ(error_told(2min, -30min), -30min);
}

}  // namespace
}  // namespace weir::engine
