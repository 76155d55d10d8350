#include "engine/maintenance/merge_plan.h"

#include <algorithm>

#include "engine/limits.h"

namespace weir::engine {

Position place_of(const state::SpanInfo& span) {
  return span.object.is_inline ? span.object.position : span.object.born;
}

Offset offset_after(const state::SpanInfo& span) { return Offset(span.base.value + span.records); }

bool is_small_flush(const state::SpanInfo& span, const MergeRules& rules) {
  return !span.object.is_final && span.bytes < rules.leave_bytes;
}

bool is_passing_flush(const state::SpanInfo& span, const MergeRules& rules) {
  return span.object.is_inline || is_small_flush(span, rules);
}

Claim claim_on(const state::State& state, const state::NumberedSpan& span,
               const MergeRules& rules) {
  if (is_passing_flush(span, rules)) return claim_on_flush(state, span, rules.share);
  return rules.share.has_partition ? Claim::own : Claim::none;
}

bool is_unreadable(const state::SpanInfo& span, const MergeRules& rules) {
  return rules.is_unreadable && rules.is_unreadable(span.object);
}

bool is_half_dead(const state::SpanInfo& span, const MergeRules& rules) {
  return rules.is_half_dead && rules.is_half_dead(span.object);
}

namespace {
/// A larger merged span is copied again only with a next one of at least one such part of its size.
constexpr std::uint64_t kFreelyCopiedBytesMax = 16u << 10;
constexpr std::uint64_t kGrowthOneIn = 4;

std::int64_t date_of(const state::SpanInfo& span) {
  return span.written_ms >= 0 ? span.written_ms : span.max_timestamp_ms;
}
}  // namespace

bool RunShape::takes(const state::SpanInfo& span, const MergeRules& rules) const {
  if (spans_ == 0) return true;
  if (span.object.is_final != is_final_) return false;
  if (bytes_ + span.bytes > rules.run_bytes_max) return false;
  // The fold refuses a whole command for one span of more offsets.
  if (offsets_ + span.records > INT32_MAX) return false;
  if (is_final_ && spans_ == 1 && bytes_ > kFreelyCopiedBytesMax &&
      span.bytes * kGrowthOneIn < bytes_)
    return false;
  std::int64_t youngest = std::max(youngest_ms_, date_of(span));
  // A merged span shows only its youngest record. Without fixed periods its oldest would be carried
  // along from merge to merge, and never expire.
  if (is_final_ && rules.extent_ms_max > 0 && youngest_ms_ >= 0 &&
      youngest / rules.extent_ms_max > youngest_ms_ / rules.extent_ms_max)
    return false;
  return rules.extent_ms_max < 0 || oldest_ms_ < 0 || youngest - oldest_ms_ <= rules.extent_ms_max;
}

void RunShape::add(const state::SpanInfo& span, const MergeRules& rules) {
  const bool first = spans_ == 0;
  is_final_ = span.object.is_final;
  youngest_ms_ = first ? date_of(span) : std::max(youngest_ms_, date_of(span));
  // Retention takes spans in their order, so none ends earlier than the first.
  if (first) oldest_ms_ = date_of(span);
  // Regions are cut by what was produced, of which only a bound is known here.
  const std::uint64_t raw_bytes_max = span.bytes * rules.memory_weight;
  if (first || last_region_bytes_ + raw_bytes_max > rules.region_bytes) {
    ++regions_;
    last_region_bytes_ = 0;
  }
  last_region_bytes_ += raw_bytes_max;
  bytes_ += span.bytes;
  offsets_ += span.records;
  ++spans_;
}

bool RunShape::is_worth_it(std::size_t spans_min, const MergeRules& rules) const {
  const bool long_enough = spans_ >= spans_min || (spans_ > 1 && bytes_ >= rules.leave_bytes);
  return long_enough && regions_ * 2 <= spans_;
}

std::uint64_t memory_of(std::size_t spans, std::uint64_t bytes, std::uint64_t memory_weight) {
  return bytes * memory_weight + spans * kMergeSpanBytes;
}

MergeRun start_run(const api::PartitionRef& at, Offset base, const MergeRules& rules) {
  MergeRun run;
  run.at = at;
  run.base = run.end = base;
  run.region_bytes = rules.region_bytes;
  run.is_compacted = rules.is_compacted;
  run.preferred = rules.preferred;
  return run;
}

std::optional<Hash128> digest_of(const state::State& state, const api::PartitionRef& at,
                                 std::span<const state::SpanInfo> spans) {
  std::size_t same = 0;
  state.visit_spans(at, spans.front().base, [&](const state::SpanInfo& span) {
    return span == spans[same] && ++same < spans.size();
  });
  if (same < spans.size()) return std::nullopt;
  return state.spans_digest(at, spans.front().base, offset_after(spans.back()));
}

namespace {

class Planner {
 public:
  Planner(const state::State& state, const api::PartitionRef& at, const MergeRules& rules)
      : state_(state), at_(at), rules_(rules) {}

  /// Returns false if no later span can be old enough.
  bool add_span(const state::NumberedSpan& span) {
    if (is_unreadable(span, rules_)) {
      close();
      return true;
    }
    const bool own = claim_on(state_, span, rules_) != Claim::none;
    const bool urgent = own && must_move(span);
    if (!urgent) {
      bool young = place_of(span) >= rules_.settled;
      // What was merged a moment ago is young too, and older flushes may follow it.
      if (young && !span.object.is_final && place_of(span) >= rules_.inline_must_move) return false;
      if (!own || young || span.bytes >= rules_.leave_bytes || !span.object.is_final ||
          rules_.only_what_must_move) {
        close();
        return true;
      }
    }
    if (!shape_.takes(span, rules_)) close();
    if (run_.spans.empty()) run_ = start_run(at_, span.base, rules_);
    shape_.add(span, rules_);
    urgent_ = urgent_ || urgent;
    run_.spans.push_back(static_cast<const state::SpanInfo&>(span));
    run_.end = offset_after(span);
    return true;
  }

  void close() {
    bool enough = rules_.merged_spans_min && shape_.is_worth_it(*rules_.merged_spans_min, rules_);
    if (!run_.spans.empty() && (urgent_ || enough)) {
      run_.bytes = shape_.bytes();
      // Nothing changes while the plan is made, so the bounds are those of spans.
      run_.digest = state_.spans_digest(at_, run_.base, run_.end).value_or(Hash128());
      runs_.push_back(std::move(run_));
    }
    run_ = MergeRun();
    shape_ = RunShape();
    urgent_ = false;
  }

  std::vector<MergeRun> take() { return std::move(runs_); }

 private:
  bool must_move(const state::NumberedSpan& span) const {
    const bool small_flush = is_small_flush(span, rules_);
    if (small_flush && span.object_number < rules_.window_end) return true;
    if (span.object.is_inline) return span.object.position < rules_.inline_must_move;
    // Each broker empties such a segment of its small flushes in a window of its own.
    return (!small_flush || rules_.only_what_must_move) && is_half_dead(span, rules_);
  }

  const state::State& state_;
  api::PartitionRef at_;
  const MergeRules& rules_;
  std::vector<MergeRun> runs_;
  MergeRun run_;
  RunShape shape_;
  bool urgent_ = false;
};

}  // namespace

MergePlan plan_merge(const state::State& state, const api::PartitionRef& at,
                     const MergeRules& rules, Offset from, std::size_t spans_max) {
  Planner planner(state, at, rules);
  MergePlan plan;
  std::size_t looked = 0;
  state::visit_numbered_spans(state, at, from, [&](const state::NumberedSpan& span) {
    if (looked++ == spans_max) {
      plan.next = span.base;
      return false;
    }
    return planner.add_span(span);
  });
  planner.close();
  plan.runs = planner.take();
  return plan;
}

}  // namespace weir::engine
