// AbortedPlan: which spans are rewritten only to be rid of aborted transactions. Pure.
//
// A merge drops the transactions that lie wholly in one of its runs. One that was open where a run
// ended would stay in the state until retention took it. So the spans from its first record to its
// marker are rewritten together, if they are at most twice `leave_bytes`. They are not joined: a
// span that grew with each transaction at its end would be copied again and again.
// Tested in aborted_records_test.cc.
#pragma once

#include "engine/maintenance/merge_plan.h"

namespace weir::engine {

struct AbortedSearch {
  /// The runs lie between these offsets.
  Offset begin;
  Offset end;
  /// The search goes on with the marker at or after this offset.
  Offset next_marker;
  std::size_t transactions_max = 0;
};

/// Plans runs in offset order. `MergePlan::next` is the value of `next_marker` for the next call.
MergePlan plan_without_aborted(const state::State& state, const api::PartitionRef& at,
                               const MergeRules& rules, const AbortedSearch& search);

}  // namespace weir::engine
