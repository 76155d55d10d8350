#include "engine/sequencer/entry_timing.h"

#include <algorithm>

#include "base/narrow.h"

namespace weir::engine {

namespace {

constexpr int kEntriesSaved = 2;
/// Records may overdraw by one entry. Then other commands always find records to ride with.
constexpr int kEntriesOwedMax = kEntriesSaved + 2;
constexpr Duration kRivalRemembered = 3s;
constexpr Duration kPoliteMax = 1500ms;

Duration part_of(Duration whole, rt::Random& random) {
  return Duration(narrow<std::int64_t>(random.below(narrow<std::uint64_t>(whole.count()) + 1)));
}

}  // namespace

MonoTime EntryTiming::due(const Waiting& waiting, const Pace& pace) const {
  const MonoTime paced =
      std::min(paid_until_ - kEntriesSaved * pace.gap, last_start_ + pace.gap * 3 / 2);
  if (!waiting.records_since) return std::max(polite_until_, paced);
  const MonoTime gathered =
      *waiting.records_since + (waiting.all_records_here ? Duration(0) : pace.gathering);
  return std::max({polite_until_, gathered, pace.strict ? paced : gathered});
}

void EntryTiming::note_start(MonoTime now, Duration gap) {
  last_start_ = now;
  paid_until_ = std::min(std::max(paid_until_, now) + gap, now + kEntriesOwedMax * gap);
}

void EntryTiming::note_win(MonoTime now, rt::Random& random) {
  // One slow create says little about the next.
  usual_ += (std::min(now - last_start_, 3 * usual_ + 1ms) - usual_) / 8;
  const Duration turns = std::min(usual_ * narrow<std::int64_t>(rivals(now)), kPoliteMax);
  polite_until_ = now + turns / 2 + part_of(turns, random);
}

void EntryTiming::note_loss(MonoTime now, rt::Random& random) {
  polite_until_ = now + part_of(usual_, random);
}

void EntryTiming::note_rival(Incarnation writer, MonoTime now) {
  std::erase_if(rivals_, [&](const auto& rival) { return now - rival.second >= kRivalRemembered; });
  rivals_[writer] = now;
}

std::size_t EntryTiming::rivals(MonoTime now) const {
  return narrow<std::size_t>(std::ranges::count_if(
      rivals_, [&](const auto& rival) { return now - rival.second < kRivalRemembered; }));
}

}  // namespace weir::engine
