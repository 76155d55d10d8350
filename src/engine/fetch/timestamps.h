// Timestamps: ListOffsets by time, at record level.
//
// The state knows each span's greatest timestamp; the first span that reaches the asked time is
// read, and its records decide. A header may promise a time that none of its records has, so the
// search goes on to the next span then. Batches are decompressed within the cache's budget; one
// that would take more than a fifth of it counts as a whole, so a consumer may start early, never
// late.
#pragma once

#include <vector>

#include "api/engine.h"
#include "engine/fetch/reader.h"
#include "engine/log/follower.h"

namespace weir::engine {

/// All of them outlive the search.
struct SearchParts {
  rt::Loop& loop;
  Follower& follower;
  Reader& reader;
};

/// Answers the queries after a barrier, several side by side. No region is read after `deadline`;
/// queries that need one fail with `timed_out`.
rt::Task<std::vector<api::TimestampAnswer>> find_timestamps(
    SearchParts parts, std::vector<api::TimestampQuery> queries, MonoTime deadline);

}  // namespace weir::engine
