// Spans with the numbers of their objects, for those who need the order in which they were
// committed.
//
// Tested through the merges, in engine/maintenance/merge_share_test.cc.
#pragma once

#include <cstdint>
#include <functional>

#include "state/state.h"

namespace weir::state {

struct NumberedSpan : SpanInfo {
  /// As `SegmentInfo::number`, for inline objects too. It rises along the flushes of a partition.
  std::uint64_t object_number = 0;
};

/// Visits the same spans as `State::visit_spans`.
void visit_numbered_spans(const State& state, api::PartitionRef at, Offset from,
                          const std::function<bool(const NumberedSpan&)>& visit);

}  // namespace weir::state
