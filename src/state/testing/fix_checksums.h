// Sets the checksums of a damaged entry or snapshot right, so that a fuzzer gets past them.
#pragma once

#include "base/bytes.h"

namespace weir::state::testing {

/// Repairs the magic, format and checksums of an entry; other damage stays.
void fix_entry(MutableBytes entry);
/// Repairs the magic, format and checksums of a snapshot. The digest cannot be repaired.
void fix_snapshot(MutableBytes snapshot);

}  // namespace weir::state::testing
