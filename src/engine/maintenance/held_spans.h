// HeldSpans: what a long compaction has planned with, and merges of this broker leave alone.
//
// A merge would replace the youngest of these spans within seconds and so undo all the work, round
// after round. Set by the compaction job while it has the turn, so no pass of a merge is under way.
// Tested in compaction/compaction_progress_test.cc.
#pragma once

#include "api/catalog.h"

namespace weir::engine {

struct HeldSpans {
  /// The first offset of the partition that may be merged.
  Offset free_from(const api::PartitionRef& partition) const {
    return partition == at ? end : Offset(0);
  }

  api::PartitionRef at;
  Offset end{0};
};

}  // namespace weir::engine
