#include "engine/maintenance/aborted_plan.h"

#include <algorithm>

#include "engine/limits.h"

namespace weir::engine {

namespace {

/// Returns the spans that hold the transaction, or none if one of them may not be rewritten now.
std::vector<state::SpanInfo> spans_of(const state::State& state, const api::PartitionRef& at,
                                      const MergeRules& rules, const state::AbortedRange& range) {
  std::vector<state::SpanInfo> spans;
  std::uint64_t bytes = 0;
  state.visit_spans(at, range.first, [&](const state::SpanInfo& span) {
    bytes += span.bytes;
    if (bytes > 2 * rules.leave_bytes || spans.size() == kMergeSpansPerPartition ||
        is_passing_flush(span, rules) || place_of(span) >= rules.settled ||
        is_unreadable(span, rules))
      return false;
    spans.push_back(span);
    return offset_after(span) <= range.marker;
  });
  if (spans.empty() || spans.front().base > range.first ||
      offset_after(spans.back()) <= range.marker)
    return {};
  return spans;
}

/// Adds the spans that lie behind the run. They overlap it, or it is empty.
void extend(MergeRun& run, const std::vector<state::SpanInfo>& spans) {
  for (const state::SpanInfo& span : spans) {
    if (span.base < run.end) continue;
    run.spans.push_back(span);
    run.bytes += span.bytes;
    run.end = offset_after(span);
  }
}

}  // namespace

MergePlan plan_without_aborted(const state::State& state, const api::PartitionRef& at,
                               const MergeRules& rules, const AbortedSearch& search) {
  MergePlan plan;
  std::size_t looked = 0;
  state.visit_aborted(at, search.next_marker, [&](const state::AbortedRange& range) {
    if (range.marker >= search.end) return false;
    const Offset planned_end = plan.runs.empty() ? search.begin : plan.runs.back().end;
    if (looked++ == search.transactions_max) {
      plan.next = std::max(range.marker, planned_end);
      return false;
    }
    if (range.marker < planned_end) return true;
    const std::vector<state::SpanInfo> spans = spans_of(state, at, rules, range);
    if (spans.empty()) return true;
    const Offset base = spans.front().base;
    if (base >= planned_end) {
      MergeRun& run = plan.runs.emplace_back(start_run(at, base, rules));
      run.region_bytes = 0;
      extend(run, spans);
    } else if (!plan.runs.empty()) {
      // What does not fit is left to the next round.
      MergeRun& run = plan.runs.back();
      if (base >= run.base && run.bytes < rules.run_bytes_max / 2 &&
          run.spans.size() + spans.size() <= kMergeSpansPerPartition)
        extend(run, spans);
    }
    return true;
  });
  for (MergeRun& run : plan.runs)
    run.digest = state.spans_digest(at, run.base, run.end).value_or(Hash128());
  return plan;
}

}  // namespace weir::engine
