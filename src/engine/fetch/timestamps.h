// Timestamps: ListOffsets by time, at record level.
//
// The state knows each span's greatest timestamp; the first span that reaches the asked time is
// read, and its records decide. A header may promise a time that none of its records has, so the
// search goes on to the next span then. Batches are decompressed within the cache's budget; one
// that would take more than a fifth of it counts as a whole, so a consumer may start early, never
// late.
#pragma once

#include "api/engine.h"
#include "engine/fetch/reader.h"
#include "engine/log/follower.h"

namespace weir::engine {

/// Answers one query from the state as it is. The caller runs a barrier first.
rt::Task<api::TimestampAnswer> find_timestamp(Follower& follower, Reader& reader,
                                              api::TimestampQuery query);

}  // namespace weir::engine
