#include "engine/sequencer/entry_timing.h"

#include <gtest/gtest.h>

#include "rt/sim/node.h"
#include "rt/sim/world.h"

namespace weir::engine {
namespace {

class EntryTimingTest : public ::testing::Test {
 protected:
  /// Begins an entry as soon as it is due, and returns how long it waited.
  Duration write(const EntryTiming::Waiting& waiting = {}) {
    const MonoTime asked = now_;
    now_ = std::max(now_, timing_.due(waiting, pace_));
    timing_.note_start(now_, pace_.gap);
    return now_ - asked;
  }

  rt::sim::SimWorld world_{1};
  rt::Random& random_ = world_.start_node({.host = "a"}).random();
  MonoTime now_ = MonoTime{} + 1h;
  EntryTiming::Pace pace_{.gap = 200ms, .gathering = 80ms};
  EntryTiming timing_;
};

TEST_F(EntryTimingTest, three_entries_go_at_once_and_then_one_per_gap) {
  for (Duration wait : {0ms, 0ms, 0ms, 200ms, 200ms}) EXPECT_EQ(write(), wait);
}

TEST_F(EntryTimingTest, records_wait_only_for_other_records) {
  for (int i = 0; i < 9; ++i) EXPECT_EQ(write({now_, true}), 0ms);
  EXPECT_EQ(write({now_, false}), 80ms);
  pace_.strict = true;
  EXPECT_GE(write({now_, true}), 200ms);
}

TEST_F(EntryTimingTest, other_commands_ride_with_steady_records) {
  int own_entries = 0;
  for (int beat = 0; beat < 100; ++beat) {
    const MonoTime next_beat = now_ + pace_.gap;
    write({now_, true});
    for (; timing_.due({}, pace_) < next_beat; ++own_entries) write();
    now_ = next_beat;
  }
  EXPECT_LE(own_entries, 3);
}

TEST_F(EntryTimingTest, a_winner_leaves_each_recent_rival_about_one_create) {
  for (const char* name : {"a_______________", "b_______________"})
    timing_.note_rival(Incarnation::from_bytes(as_bytes(name)), now_);
  for (const bool recent : {true, false}) {
    write({now_, true});
    now_ += timing_.usual();
    timing_.note_win(now_, random_);
    const Duration wait = timing_.due({now_, true}, pace_) - now_;
    EXPECT_GE(wait, recent ? timing_.usual() : 0ms);
    EXPECT_LE(wait, recent ? 3 * timing_.usual() : 0ms);
    now_ += 3s;
  }
}

}  // namespace
}  // namespace weir::engine
