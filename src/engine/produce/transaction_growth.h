// Tells which transactions a flush would take beyond a number of partitions. Pure.
//
// Tested in engine/small_entries_test.cc.
#pragma once

#include <set>
#include <span>

#include "engine/produce/flush_plan.h"
#include "state/state.h"

namespace weir::engine {

/// Returns the producers with transactional spans in `object` whose transactions have more than
/// `partitions_max` partitions once `before` and `object` are folded into `state`.
std::set<ProducerId> overgrown_transactions(const state::State& state,
                                            std::span<const PlannedObject* const> before,
                                            const PlannedObject& object,
                                            std::size_t partitions_max);

}  // namespace weir::engine
