// MergePlan: which spans of a partition should be merged. Pure.
//
// Small spans of flushes that follow each other are merged when their window has come
// (merge_survey.h), and later, when enough small merged ones stand side by side, these again, so a
// byte is rewritten once per power of that, and regions of `leave_bytes` and more never. What must
// move is merged however few there are: the flushes of the window, inline data in entries that are
// to be truncated, and what is left alive in segments that are more than half dead. A merged span
// does not cover much more time, and not much more of a partition's bytes, than retention can wait
// for, because spans are dropped whole.
// Tested in plans_test.cc.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <vector>

#include "base/hash.h"
#include "engine/maintenance/merge_share.h"
#include "state/state.h"

namespace weir::engine {

struct MergeRules {
  /// This many neighbouring spans make a merge worth it.
  std::size_t spans_min = 8;
  /// This many neighbouring merged spans are merged again in this round. If unset, none are.
  std::optional<std::size_t> merged_spans_min;
  /// One stored byte stands for at most this many as they were produced.
  std::uint64_t memory_weight = 1;
  /// Whether the topic is compacted by key.
  bool is_compacted = false;
  MergeShare share;
  /// The broker that merges the partition's merged spans, and compacts it.
  NodeId preferred;
  std::size_t leave_bytes = 1u << 20;
  std::size_t region_bytes = 4u << 20;
  /// A run is cut when it holds this much.
  std::size_t run_bytes_max = 64u << 20;
  /// Objects at or past this position are too young, unless they must move.
  Position settled;
  /// The small flushes in objects with lower numbers than this are merged now.
  std::uint64_t window_end = 0;
  /// Inline data below this position must move into segments.
  Position inline_must_move;
  /// Space is short: what must move waits for no window, and takes no neighbours along.
  bool only_what_must_move = false;
  /// The timestamps of one merged span differ by at most this much; -1 means no limit.
  std::int64_t extent_ms_max = -1;
  /// Selects the segments whose remaining live spans are to be moved.
  std::function<bool(const state::ObjectRef&)> is_half_dead;
  /// Selects the objects that could not be read; their spans stay for now.
  std::function<bool(const state::ObjectRef&)> is_unreadable;
};

/// Returns the position of the span's entry, or the one at which its segment was born.
Position place_of(const state::SpanInfo& span);
Offset offset_after(const state::SpanInfo& span);
/// Whether a flush wrote the span, and it should not stay as it is.
bool is_small_flush(const state::SpanInfo& span, const MergeRules& rules);
/// Whether a merge will move the span sooner or later: it is a small flush, or lies in the log.
bool is_passing_flush(const state::SpanInfo& span, const MergeRules& rules);
Claim claim_on(const state::State& state, const state::NumberedSpan& span, const MergeRules& rules);
bool is_unreadable(const state::SpanInfo& span, const MergeRules& rules);
bool is_half_dead(const state::SpanInfo& span, const MergeRules& rules);
/// Spans that follow each other, and what a merge would make of them.
class RunShape {
 public:
  /// Whether the span, which follows the others, may be merged with them.
  bool takes(const state::SpanInfo& span, const MergeRules& rules) const;
  void add(const state::SpanInfo& span, const MergeRules& rules);
  /// Whether a merge pays: it takes `spans_min` spans, and must at least halve their number, or the
  /// same spans would be rewritten for ever.
  bool is_worth_it(std::size_t spans_min, const MergeRules& rules) const;
  std::size_t spans() const { return spans_; }
  /// The stored size of all spans together.
  std::uint64_t bytes() const { return bytes_; }
  bool is_final() const { return is_final_; }

 private:
  std::size_t spans_ = 0;
  std::uint64_t bytes_ = 0;
  std::int64_t offsets_ = 0;
  bool is_final_ = false;
  std::size_t regions_ = 0;
  /// The size that the last region would have in memory.
  std::uint64_t last_region_bytes_ = 0;
  std::int64_t youngest_ms_ = -1;
  std::int64_t oldest_ms_ = -1;
};
/// What spans of so many stored bytes take while they are merged or compacted.
std::uint64_t memory_of(std::size_t spans, std::uint64_t bytes, std::uint64_t memory_weight);

struct MergeRun {
  api::PartitionRef at;
  Offset base;
  Offset end;
  std::vector<state::SpanInfo> spans;
  std::uint64_t bytes = 0;
  /// No region made of this run is larger, unless one span alone is.
  std::size_t region_bytes = 0;
  /// The fold accepts the replacement only while the spans still have this digest.
  Hash128 digest;
  bool is_compacted = false;
  NodeId preferred;
};
/// Makes a run without spans.
MergeRun start_run(const api::PartitionRef& at, Offset base, const MergeRules& rules);

struct MergePlan {
  std::vector<MergeRun> runs;
  /// The offset at which to continue, if planning stopped at `spans_max`.
  std::optional<Offset> next;
};

/// Returns the digest of exactly these spans, or nothing if the state has others there.
std::optional<Hash128> digest_of(const state::State& state, const api::PartitionRef& at,
                                 std::span<const state::SpanInfo> spans);

/// Plans runs in offset order, from at most `spans_max` spans that begin at `from`.
MergePlan plan_merge(const state::State& state, const api::PartitionRef& at,
                     const MergeRules& rules, Offset from, std::size_t spans_max);

}  // namespace weir::engine
