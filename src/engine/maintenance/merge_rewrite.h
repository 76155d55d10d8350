// MergeRewrite: turns the spans of a run into the regions that replace them. Pure.
//
// Batches are copied as they are, except those of aborted transactions that lie wholly in the run,
// which are left out. Their markers stay. Only one region is held decompressed at a time.
// Tested in aborted_records_test.cc and compression_test.cc.
#pragma once

#include <vector>

#include "engine/maintenance/merge_plan.h"
#include "engine/maintenance/replacement.h"
#include "engine/segment/region_loader.h"

namespace weir::engine {

/// Returns the aborted transactions that the fold ends if it accepts the run `without_aborted`.
/// Returns none if the state has other spans there by now: whoever replaced those may have ended
/// transactions whose records the spans of the run still hold.
std::vector<state::AbortedRange> aborted_within(const state::State& state, const MergeRun& run);

struct RunSources {
  /// There is one for each span of the run.
  std::vector<LoadedRegion> regions;
  std::vector<state::AbortedRange> aborted;
  bool wants_compression = false;
};

/// Frees the sources as it goes. This takes long.
Result<ReplacementRun> rewrite_run(const MergeRun& run, RunSources sources);

}  // namespace weir::engine
