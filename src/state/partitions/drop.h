// Dropping spans: the partition loses them, their objects lose live bytes.
//
// Tests: log_test.cc and replace_test.cc.
#pragma once

#include "base/ids.h"
#include "state/fold.h"
#include "state/slab.h"

namespace weir::state {

/// Moves the partition's start forward and drops the spans below it. `start` must lie between the
/// present start and the end.
void drop_below(FoldContext& context, Slot partition, Offset start);
/// Removes a partition with all its spans. Its topic releases the slot.
void drop_partition(FoldContext& context, Slot partition);

}  // namespace weir::state
