// MergeWriter: carries out the runs of one pass of a merge.
//
// It reads their sources, which stay as they are stored until their turn, and writes a few segments
// side by side. These take the memory that the sources give up. A span that cannot be read splits
// its run, and its object is left alone for a while.
// Tested in maintenance_test.cc, merge_requests_test.cc and merge_damage_test.cc.
#pragma once

#include <cstdint>
#include <span>
#include <unordered_set>
#include <vector>

#include "engine/maintenance/job_context.h"
#include "engine/maintenance/merge_plan.h"
#include "engine/maintenance/replacement.h"
#include "engine/maintenance/span_source.h"
#include "engine/segment/region_key.h"

namespace weir::engine {

class MergeWriter {
 public:
  explicit MergeWriter(JobContext& context);

  /// The record bytes that were merged, and the part of them that came from flushes.
  struct Progress {
    std::uint64_t bytes = 0;
    std::uint64_t flush_bytes = 0;
  };
  /// Merges the runs, which do not overlap, and adds to `progress`. It may use `spare_bytes` of
  /// memory beyond what `memory_of` counts for the stored sources.
  rt::Task<Result<void>> write(std::vector<MergeRun> planned, std::uint64_t spare_bytes,
                               Progress& progress);

  bool is_unreadable(const state::ObjectRef& object) const;
  /// Gives the unreadable objects another chance, if they have waited long enough.
  void forget_unreadable();

 private:
  struct Pass;

  std::vector<MergeRun> readable_parts(MergeRun run, const SpanSource& source);
  void note_unreadable(const api::PartitionRef& at, const state::SpanInfo& span);
  rt::Task<void> keep_writing(Pass& pass);
  rt::Task<Result<void>> write_runs(Pass& pass, std::span<const MergeRun> runs);
  rt::Task<Result<std::vector<ReplacementRun>>> rewrite(Pass& pass, std::span<const MergeRun> runs);
  rt::Task<Result<void>> commit(Pass& pass, std::span<const MergeRun> runs,
                                std::vector<ReplacementRun> replacement);

  JobContext& context_;
  /// Objects that could not be read are left out until `unreadable_until_`.
  std::unordered_set<RegionKey, RegionKeyHash> unreadable_;
  MonoTime unreadable_until_{};
  FailingObjects failing_objects_;
  Counter& merged_spans_;
  Counter& merged_bytes_;
  Counter& read_bytes_;
  Counter& written_bytes_;
  Counter& refused_runs_;
};

}  // namespace weir::engine
