// The region of a marker, which follows from its command alone.
//
// So the proposer makes the bytes that are stored, and every broker that folds the command can make
// the same ones without reading them. Pure. Tested in fetch/committed_reads_test.cc.
#pragma once

#include "base/bytes.h"
#include "base/time.h"
#include "state/commands/end_transaction.h"

namespace weir::engine {

/// Builds the marker for the span of the command's columns that has this timestamp. It is not
/// stamped yet.
Buffer marker_of(const state::command::EndTransaction& command, WallMillis timestamp);

}  // namespace weir::engine
