#include "state/cluster/log_clock.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <utility>

#include "state/entry.h"
#include "state/limits.h"

namespace weir::state {
namespace {

/// Longer gaps between marks count as this one, so that a clock that was wrong by years does not
/// make all earlier marks look equally old.
constexpr std::int64_t kMarkGapMaxMs = std::int64_t{30} * 86'400'000;

std::int64_t lower_median(const std::map<Incarnation, std::int64_t>& readings) {
  std::vector<std::int64_t> sorted;
  sorted.reserve(readings.size());
  for (const auto& [who, ms] : readings) sorted.push_back(ms);
  std::sort(sorted.begin(), sorted.end());
  return sorted[(sorted.size() - 1) / 2];
}

/// At level 1, drops every second mark of the older half. Only the first outlives 3,000 others.
void thin_older_half(std::vector<ClockMark>& marks) {
  if (marks.size() <= kClockMarksMax) return;
  std::vector<ClockMark> kept;
  for (std::size_t i = 0; i < marks.size(); ++i)
    if (i >= marks.size() / 2 || i % 2 == 0) kept.push_back(marks[i]);
  marks = std::move(kept);
}

/// Drops the mark that leaves the smallest gap for its age, so every age is known to a few percent.
void thin_by_age(std::vector<ClockMark>& marks) {
  if (marks.size() <= kClockMarksMax) return;
  auto step_after = [&](std::size_t i) { return std::abs(marks[i + 1].ms - marks[i].ms); };
  std::size_t least_missed = 1;
  std::int64_t best = -1;
  std::int64_t age = 0;
  for (std::size_t i = marks.size() - 2; i > 0; --i) {
    const std::int64_t after = std::min(step_after(i), kMarkGapMaxMs);
    const std::int64_t gap = after + std::min(step_after(i - 1), kMarkGapMaxMs);
    age += after;
    if (const std::int64_t gaps_old = age / (gap + 1); gaps_old >= best) {
      best = gaps_old;
      least_missed = i;
    }
  }
  marks.erase(marks.begin() + static_cast<std::ptrdiff_t>(least_missed));
}

}  // namespace

void ClockValues::read(const std::vector<Incarnation>& live, std::int64_t created_ms,
                       const Reading& fresh) {
  std::erase_if(readings, [&](const auto& reading) {
    return std::find(live.begin(), live.end(), reading.first) == live.end();
  });
  const bool newcomer = readings.insert_or_assign(fresh.who, fresh.wall_ms).second;
  std::int64_t told = lower_median(readings);
  std::int64_t from = now_ms != 0 ? now_ms : std::max<std::int64_t>(created_ms, 0);
  std::int64_t believed = told;
  if (told - from > kClockStepMaxMs) {
    // A reading continues the pending claim if it has advanced like a clock; else it starts a new
    // one.
    const std::int64_t before = std::exchange(claimed_last_ms, told);
    const bool later = claimed_ms != 0 && told >= before;
    const bool same = later && told - before <= kClockStepMaxMs;
    if (!same) claimed_ms = told;
    if (told - claimed_ms < kClockSettleMs) {
      // A lone broker that runs for minutes each night never holds a claim for long enough. But two
      // of its incarnations agree that it is at least as late as the first one said.
      const bool confirms = newcomer && later && !same && told - before <= kClockDowntimeMaxMs;
      if (fresh.level < kLevel2 || !confirms) return;
      believed = before;
    }
  }
  if (believed == told) claimed_ms = claimed_last_ms = 0;
  now_ms = believed;
  if (marks.empty() || marks.back().at < fresh.at) marks.push_back({fresh.at, told});
  if (fresh.level >= kLevel2) {
    thin_by_age(marks);
  } else {
    for (ClockMark& mark : marks)
      if (mark.ms - told > kClockStepMaxMs) mark.ms = told;
    thin_older_half(marks);
  }
  date_marks();
}

/// A mark is doubtful if it is far ahead of the present, or behind an earlier one. It then has the
/// time of the next mark that is not, so `by_ms` never falls from mark to mark.
void ClockValues::date_marks() {
  std::int64_t greatest = 0;
  std::size_t undated = 0;
  for (std::size_t i = 0; i < marks.size(); ++i) {
    if (marks[i].ms - now_ms > kClockStepMaxMs || marks[i].ms < greatest) continue;
    greatest = marks[i].ms;
    while (undated <= i) marks[undated++].by_ms = greatest;
  }
  while (undated < marks.size()) marks[undated++].by_ms = std::max(greatest, marks.back().ms);
}

Hash128 LogClock::hash() const {
  if (!live()) return {};
  Hash128 sum;
  for (const auto& [who, ms] : values_.readings)
    sum += HashWords().add(who).add(ms).finish(UnitKind::clock);
  for (const ClockMark& mark : values_.marks)
    sum += HashWords().add(mark.at.value).add(mark.ms).finish(UnitKind::clock);
  HashWords words;
  words.add(values_.now_ms).add(values_.claimed_ms).add(values_.claimed_last_ms).add(sum);
  return words.finish(UnitKind::clock);
}

std::optional<std::int64_t> LogClock::folded_by_ms(Position at) const {
  const std::vector<ClockMark>& marks = values_.marks;
  auto found = std::lower_bound(marks.begin(), marks.end(), at,
                                [](const ClockMark& mark, Position p) { return mark.at < p; });
  if (found == marks.end()) return std::nullopt;
  return found->by_ms;
}

std::optional<Position> LogClock::position_folded_by(std::int64_t ms) const {
  auto later = std::ranges::upper_bound(values_.marks, ms, {}, &ClockMark::by_ms);
  if (later == values_.marks.begin()) return std::nullopt;
  return std::prev(later)->at;
}

}  // namespace weir::state
