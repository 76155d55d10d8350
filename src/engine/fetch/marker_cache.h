// Puts the markers of a folded entry into the cache, so that no reader of the tail loads one.
//
// A broker folds its own entries, and those that are pushed to it, without their inline bytes. So
// the markers are built anew from their commands (segment/marker_region.h).
// Tested in committed_reads_test.cc.
#pragma once

#include "engine/fetch/cache.h"
#include "state/entry.h"
#include "state/state.h"

namespace weir::engine {

/// `state` has just folded `entry`, with the outcomes `folded`.
void cache_markers(const state::State& state, const state::EntryView& entry,
                   const state::Folded& folded, Cache& cache);

}  // namespace weir::engine
