// MergeSurvey: what a round of merging should take. Pure.
//
// Each flush writes one object with small spans of many partitions. Were a partition merged on its
// own as soon as it has enough of them, each merge would read nearly all of these objects for a few
// partitions, and slow topics would have every object read many times. So a merge takes a window:
// the small spans of all its flushes up to one object of the log, also the only one of a partition,
// and reads each object once. It is worth it when a good part of their bytes lies in runs that are
// long enough, when they fill a pass, when a run is very long, when they hold segments that are
// more than half dead or the end of an aborted transaction, or when they were taken over.
//
// With merged spans it is the same, but for the lone ones, which would be rewritten again and
// again: they stay until a good part of what could be merged lies in runs that are long enough, and
// then all runs of at least half that length are.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

#include "engine/maintenance/merge_plan.h"

namespace weir::engine {

class MergeSurvey {
 public:
  /// Counts at most `spans_max` spans of a partition from `offset` on. If it returns an offset, the
  /// caller continues there before it turns to another partition.
  std::optional<Offset> add_spans(const state::State& state, const api::PartitionRef& at,
                                  const MergeRules& rules, Offset offset, std::size_t spans_max);

  struct Window {
    /// The objects of the window have lower numbers than this.
    std::uint64_t end = 0;
    /// The remaining objects fill another window.
    bool more = false;
  };
  /// Chooses the oldest objects, as many as a pass holds in memory but at least one, and never more
  /// than `space_bytes`. Returns nothing if a merge is not worth it.
  std::optional<Window> window(std::uint64_t pass_bytes,
                               std::uint64_t space_bytes = UINT64_MAX) const;
  /// The position below which at most `bytes` of the inline data lie that must move.
  Position inline_end(std::uint64_t bytes) const;
  /// What a round could hold in memory if nothing limited it, about.
  std::uint64_t memory_wanted() const {
    return std::max(memory_, merged_.is_due() ? merged_.bytes * 2 : 0);
  }
  /// The size of the merged spans that could be merged again.
  std::uint64_t merged_bytes() const { return merged_.bytes; }
  /// Returns how many neighbouring merged spans are worth a merge now, or nothing if none are.
  std::optional<std::size_t> merged_spans_min(const MergeRules& rules) const;
  /// Record bytes that this round and later ones should merge.
  std::uint64_t backlog_bytes(std::uint64_t pass_bytes) const;

 private:
  struct Tally {
    /// What could be merged, and what of it lies in runs that are long enough.
    std::uint64_t bytes = 0;
    std::uint64_t due_bytes = 0;
    /// The merge is due whatever the share of long runs is.
    bool is_urgent = false;
    bool is_due() const;
  };
  void close_run(const MergeRules& rules);

  /// The memory that the small spans of flushes would take, by the number of their object.
  std::map<std::uint64_t, std::uint64_t> objects_;
  /// A slow upload is old when it is committed. A window must not reach it across younger objects.
  std::uint64_t first_young_ = UINT64_MAX;
  /// The stored size of the inline data that must move, by the position of its entry.
  std::map<Position, std::uint64_t> must_move_;
  std::uint64_t memory_ = 0;
  Tally flushes_;
  Tally merged_;
  /// The open run of the partition that is being counted.
  RunShape run_;
};

}  // namespace weir::engine
