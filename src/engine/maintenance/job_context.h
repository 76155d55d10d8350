// JobContext: what the jobs that work on records share, and the questions that several of them ask.
//
// Tests: those of the jobs.
#pragma once

#include <functional>
#include <set>

#include "api/topic_settings.h"
#include "engine/fetch/cache.h"
#include "engine/jobs/job.h"
#include "engine/limits.h"

namespace weir::engine {

/// It outlives the jobs.
struct JobContext : CoreJobContext {
  const api::TopicConfigs& configs;
  /// What was written or read lately need not be read again. May be null.
  Cache* cache;
  /// Where the segments were born that jobs are uploading or committing.
  std::multiset<Position> uploads = {};
  api::TopicSettingsCache topic_settings = {};
};

/// The position at which the oldest live broker began: no upload or read under way is older.
Position oldest_start(const JobContext& context);

/// Whether the fold has what feature level 2 added to the commands of maintenance.
bool has_level_2(const JobContext& context);

/// Calls `visit` for each segment of the state, and lets others run in between.
rt::Task<void> walk_segments(JobContext& context,
                             std::function<void(const state::SegmentInfo&)> visit);

/// What maintenance must know of a topic's settings. Valid until the next call.
const api::TopicSettings& rules_of(JobContext& context, const api::TopicInfo& topic);

/// How much time one span of this topic may cover, since retention drops spans whole; -1: any.
std::int64_t extent_ms_max(JobContext& context, const api::TopicInfo& topic);
/// One span covers at most one in so many parts of the retention.
inline constexpr std::int64_t kPartOfRetention = 20;

/// Compaction leaves a flush to the merges until it is so old.
std::int64_t unmerged_lag_ms(const MaintenanceOptions& rules);

/// Bytes in memory for one that is stored of this topic, at most.
std::uint64_t memory_weight_of(const JobContext& context, const api::TopicInfo& topic);

// No item of AdvanceStart, ForgetSegments or ExpireProducers takes more bytes than this.
static_assert(kItemsPerCommandMax * 128 < kCommandBytesMin);

}  // namespace weir::engine
