// LogClock: what time it is for the cluster, by the log alone.
//
// Retention must not depend on one broker's clock: a broker that believes in next year would empty
// every topic. So brokers tell their wall clocks by a command, and the time of the cluster is the
// lower median of the latest readings of the registered ones: with two brokers the earlier, so that
// a fast clock deletes nothing; with three or more one wrong clock counts for nothing. A step of
// more than kClockStepMaxMs is ignored until it has been claimed for kClockSettleMs, which gives a
// lone broker's operator time to notice. Going back is always allowed: data then stays longer.
//
// Marks tell when a position was folded, for data whose timestamps lie in the future: they age by
// their commit time. Old marks are thinned, so their number is bounded.
// When the clock has gone back, nobody knows whether it was ahead before or is behind now. So from
// level 2 marks stay as they were told, and are read in the light of the present time.
//
// Tests: maintenance_test.cc.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "base/hash.h"
#include "base/ids.h"
#include "state/unit.h"

namespace weir::state {

struct ClockMark {
  Position at;
  std::int64_t ms = 0;
  /// The time that the mark counts for: `ms`, or a later one if `date_marks` finds that doubtful.
  std::int64_t by_ms = 0;
};

struct ClockValues {
  /// The time of the cluster, which is 0 until a reading has been accepted.
  std::int64_t now_ms = 0;
  /// The first and latest times claimed by a step too large to accept yet; 0 if none is pending.
  std::int64_t claimed_ms = 0;
  std::int64_t claimed_last_ms = 0;
  std::map<Incarnation, std::int64_t> readings;
  /// The marks are sorted by position.
  std::vector<ClockMark> marks;

  struct Reading {
    Incarnation who;
    std::int64_t wall_ms = 0;
    Position at;
    FeatureLevel level{1};
  };
  /// Applies one broker's reading. `live` lists the registered brokers, including that one. The
  /// first step is measured from `created_ms`, when the cluster was made.
  void read(const std::vector<Incarnation>& live, std::int64_t created_ms, const Reading& reading);
  /// Recomputes `by_ms` of every mark. Call it after `marks` or `now_ms` have changed.
  void date_marks();
};

class LogClock {
 public:
  const ClockValues* operator->() const { return &values_; }
  const ClockValues& values() const { return values_; }
  ClockValues& change(EditKey) { return values_; }

  bool live() const { return !values_.readings.empty(); }
  Hash128 hash() const;
  /// Returns a time by which the entry at `at` had been folded, or nothing if no later mark tells.
  std::optional<std::int64_t> folded_by_ms(Position at) const;
  std::optional<Position> position_folded_by(std::int64_t ms) const;

 private:
  ClockValues values_;
};

}  // namespace weir::state
