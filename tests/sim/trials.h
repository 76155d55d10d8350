// Trials: conditions whose right outcome is known only while nothing else goes wrong. Each runs on
// the clients' node, beside the writers and readers, tells the checker what it finds, and leaves
// the cluster as it was. `caller` outlives the task.
#pragma once

#include "tests/sim/calls.h"

namespace weir::sim {

/// The store is away for longer than every session. No broker and no member of a group is expired,
/// and no broker believes that it has seen the end of a log that it cannot read.
rt::Task<void> try_long_outage(Caller& caller);
/// A broker is paused until it is expired, and comes back while creates outlast its patience. The
/// checker sees what it commits twice. Needs several brokers, and another backend than files.
rt::Task<void> try_slow_comeback(Caller& caller);
/// The first broker, alone and with a clock that is behind, takes a record. The record is still
/// there when the cluster has learned the right time.
rt::Task<void> try_late_clock(Caller& caller);
/// A topic fills the disk. It can be deleted, and then there is room again. Needs Backend::files.
rt::Task<void> try_full_disk(Caller& caller);
/// A command near the size limit, or above it, is answered, and the broker goes on writing.
rt::Task<void> try_large_command(Caller& caller);
/// Under a load that rises and falls, the brokers work together in every way (teamwork.h). Needs
/// links, zones, a beat and feature level 2.
rt::Task<void> try_teamwork(Caller& caller);

}  // namespace weir::sim
