#include "mirror/offset_map.h"

#include <algorithm>

#include "base/narrow.h"

namespace weir::mirror {

std::size_t OffsetMap::count_before(Offset Run::* side, Offset offset) const {
  return narrow<std::size_t>(std::ranges::lower_bound(runs_, offset, {}, side) - runs_.begin());
}

bool OffsetMap::accepts(const Run& run) const {
  if (run.count <= 0 || std::min(run.source, run.target).value < 0) return false;
  if (std::max(run.source, run.target).value > INT64_MAX - run.count) return false;
  return runs_.empty() ||
         (run.source >= runs_.back().source_end() && run.target >= runs_.back().target_end());
}

void OffsetMap::append(const Run& run) {
  ENSURE(accepts(run));
  if (!runs_.empty() && runs_.back().source_end() == run.source &&
      runs_.back().target_end() == run.target)
    runs_.back().count += run.count;
  else
    runs_.push_back(run);
}

void OffsetMap::cut(Offset target) {
  runs_.resize(count_before(&Run::target, target));
  if (!runs_.empty() && runs_.back().target_end() > target)
    runs_.back().count = target.value - runs_.back().target.value;
}

std::vector<Run> OffsetMap::from(Offset target) const {
  const std::size_t before = count_before(&Run::target, target);
  std::vector<Run> out;
  if (before > 0 && runs_[before - 1].target_end() > target) {
    const Run& run = runs_[before - 1];
    const std::int64_t skipped = target.value - run.target.value;
    out.push_back({Offset(run.source.value + skipped), target, run.count - skipped});
  }
  out.insert(out.end(), runs_.begin() + narrow<std::ptrdiff_t>(before), runs_.end());
  return out;
}

bool OffsetMap::agrees_with(std::span<const Run> plan) const {
  if (plan.empty()) return true;
  const std::vector<Run> own = from(plan.front().target);
  const std::size_t common = std::min(own.size(), plan.size());
  for (std::size_t i = 0; i < common; ++i) {
    if (own[i].source != plan[i].source || own[i].target != plan[i].target) return false;
    // A run may be the shorter one only if its list ends there.
    if (own[i].count < plan[i].count && i + 1 < own.size()) return false;
    if (plan[i].count < own[i].count && i + 1 < plan.size()) return false;
  }
  return true;
}

std::optional<Translation> OffsetMap::translate(Offset source) const {
  if (runs_.empty()) return std::nullopt;
  const std::size_t before = count_before(&Run::source, source);
  if (before == 0) return Translation{runs_.front().target};
  const Run& run = runs_[before - 1];
  if (source <= run.source_end())
    return Translation{Offset(run.target.value + (source.value - run.source.value))};
  return Translation{run.target_end(), before == runs_.size() || !runs_[before].follows_hole};
}

std::optional<Offset> OffsetMap::source_before(Offset target) const {
  const std::size_t before = count_before(&Run::target, target);
  if (before == 0) return std::nullopt;
  const Run& run = runs_[before - 1];
  return Offset(run.source.value + std::min(run.count, target.value - run.target.value));
}

OffsetMap OffsetMap::inverse() const {
  OffsetMap out = *this;
  for (Run& run : out.runs_) std::swap(run.source, run.target);
  return out;
}

void OffsetMap::thin(Offset settled, std::span<const Offset> pins) {
  // A pin needs the run before it, and the next one to show that nothing is missing in between.
  std::vector<bool> pinned(runs_.size() + 1);
  for (const Offset pin : pins) {
    const std::size_t before = count_before(&Run::source, pin);
    pinned[before] = true;
    if (before > 0) pinned[before - 1] = true;
  }
  std::vector<Run> kept;
  bool dropped_last = false;
  for (std::size_t i = 0; i < runs_.size(); ++i) {
    Run run = runs_[i];
    run.follows_hole |= dropped_last;
    dropped_last = i > 0 && 2 * i < runs_.size() && !dropped_last && !pinned[i] &&
                   runs_[i + 1].target < settled;
    if (!dropped_last) kept.push_back(run);
  }
  kept.shrink_to_fit();
  runs_ = std::move(kept);
}

}  // namespace weir::mirror
