#include "engine/maintenance/merge_survey.h"

#include <algorithm>
#include <utility>

namespace weir::engine {

namespace {
/// A merge is due when one in this many bytes lies in a run that is long enough.
constexpr std::uint64_t kDueOneIn = 4;
/// A run of this many times the minimum length makes a merge due by itself.
constexpr std::size_t kVeryLong = 4;

std::size_t half_enough(const MergeRules& rules) {
  return std::max<std::size_t>(rules.spans_min / 2, 2);
}

bool ends_aborted(const state::State& state, const api::PartitionRef& at,
                  const state::SpanInfo& span) {
  bool ends = false;
  state.visit_aborted(at, span.base, [&](const state::AbortedRange& range) {
    ends = range.marker < offset_after(span);
    return false;
  });
  return ends;
}
}  // namespace

std::optional<Offset> MergeSurvey::add_spans(const state::State& state, const api::PartitionRef& at,
                                             const MergeRules& rules, Offset offset,
                                             std::size_t spans_max) {
  std::optional<Offset> next;
  std::size_t looked = 0;
  const bool has_aborted = state.has_aborted(at);
  state::visit_numbered_spans(state, at, offset, [&](const state::NumberedSpan& span) {
    if (looked++ == spans_max) {
      next = span.base;
      return false;
    }
    const bool young = place_of(span) >= rules.settled;
    const bool in_the_way = place_of(span) < rules.inline_must_move;
    const Claim claim = claim_on(state, span, rules);
    if (claim != Claim::none && in_the_way && span.object.is_inline)
      must_move_[place_of(span)] += span.bytes;
    if (young && !span.object.is_final) {
      first_young_ = std::min(first_young_, span.object_number);
      if (!in_the_way) return false;
    }
    if (claim == Claim::none || young || span.bytes >= rules.leave_bytes ||
        is_unreadable(span, rules)) {
      close_run(rules);
      return true;
    }
    if (!run_.takes(span, rules)) close_run(rules);
    run_.add(span, rules);
    if (span.object.is_final) return true;
    const std::uint64_t memory = memory_of(1, span.bytes, 1);
    objects_[span.object_number] += memory;
    memory_ += memory;
    flushes_.bytes += span.bytes;
    flushes_.is_urgent = flushes_.is_urgent || claim == Claim::taken_over ||
                         is_half_dead(span, rules) ||
                         (has_aborted && ends_aborted(state, at, span));
    return true;
  });
  if (!next) close_run(rules);
  return next;
}

void MergeSurvey::close_run(const MergeRules& rules) {
  const RunShape run = std::exchange(run_, {});
  Tally& tally = run.is_final() ? merged_ : flushes_;
  if (run.is_final() && run.is_worth_it(half_enough(rules), rules)) tally.bytes += run.bytes();
  if (!run.is_worth_it(rules.spans_min, rules)) return;
  tally.due_bytes += run.bytes();
  tally.is_urgent |= run.spans() >= rules.spans_min * kVeryLong;
}

bool MergeSurvey::Tally::is_due() const {
  return is_urgent || (due_bytes > 0 && due_bytes >= bytes / kDueOneIn);
}

std::optional<MergeSurvey::Window> MergeSurvey::window(std::uint64_t pass_bytes,
                                                       std::uint64_t space_bytes) const {
  if (objects_.empty()) return std::nullopt;
  if (!flushes_.is_due() && memory_ < pass_bytes) return std::nullopt;
  std::uint64_t taken = 0;
  for (const auto& [number, memory] : objects_) {
    if (number >= first_young_ || taken + memory > space_bytes) return Window{number};
    if (taken > 0 && taken + memory > pass_bytes)
      return Window{number, memory_ - taken >= pass_bytes};
    taken += memory;
  }
  return Window{objects_.rbegin()->first + 1};
}

Position MergeSurvey::inline_end(std::uint64_t bytes) const {
  for (const auto& [place, size] : must_move_) {
    if (size > bytes) return place;
    bytes -= size;
  }
  return Position(UINT64_MAX);
}

std::optional<std::size_t> MergeSurvey::merged_spans_min(const MergeRules& rules) const {
  if (!merged_.is_due()) return std::nullopt;
  return half_enough(rules);
}

std::uint64_t MergeSurvey::backlog_bytes(std::uint64_t pass_bytes) const {
  return (window(pass_bytes) ? flushes_.bytes : 0) + (merged_.is_due() ? merged_.bytes : 0);
}

}  // namespace weir::engine
