// Trials: conditions whose right outcome is known only while nothing else goes wrong. Each runs on
// the clients' node, beside the writers and readers, tells the checker what it finds, and leaves
// the cluster as it was. `caller` outlives the task.
#pragma once

#include "tests/sim/calls.h"

namespace weir::sim {

/// The store is away for longer than every session. No broker and no member of a group is expired.
rt::Task<void> try_long_outage(Caller& caller);
/// A topic fills the disk. It can be deleted, and then there is room again. Needs Backend::files.
rt::Task<void> try_full_disk(Caller& caller);
/// A command near the size limit, or above it, is answered, and the broker goes on writing.
rt::Task<void> try_large_command(Caller& caller);

}  // namespace weir::sim
