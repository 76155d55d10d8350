// Holding the progress of partitions against what the target really has.
//
// Tests: mirror_test.cc.
#pragma once

#include <vector>

#include "mirror/copy.h"

namespace weir::mirror {

/// Decides where partitions begin that have not begun in this run: at their progress, where the
/// mirror of the opposite direction left off, or at the start of the source. `opposite` is the
/// journal of that mirror.
rt::Task<void> begin(Copy& copy, std::vector<Partition*> partitions, const ProgressTable& opposite);

/// Accounts for all that the target holds behind the known end of each partition. What belongs to
/// the plan is confirmed, and anything else stops the partition. A partition is rewound unless
/// writing may go on from the position that it had.
rt::Task<void> reconcile(Copy& copy, std::vector<Partition*> partitions);

}  // namespace weir::mirror
