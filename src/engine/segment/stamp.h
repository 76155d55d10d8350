// Stamping: gives record batches their final base offset and leader epoch.
//
// Producers send base offset 0 (or anything) and their own idea of a leader epoch. The fold decides
// both. They lie outside the batch's CRC, and are written once, into bytes that nobody else reads.
// Tested in region_test.cc.
#pragma once

#include "base/bytes.h"
#include "base/ids.h"

namespace weir::engine {

/// Writes consecutive base offsets and the leader epoch into the batches that fill `region`, from
/// `base`. The batches were validated before.
void stamp_region(MutableBytes region, Offset base, LeaderEpoch epoch);

}  // namespace weir::engine
