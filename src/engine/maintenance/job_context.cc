#include "engine/maintenance/job_context.h"

#include "engine/segment/region_transform.h"

namespace weir::engine {

Position oldest_start(const JobContext& context) {
  Position oldest = context.started_at;
  for (const api::BrokerInfo& broker : context.state().brokers())
    if (broker.incarnation != context.proposer.incarnation())
      oldest = std::min(oldest, context.state().broker(broker.incarnation)->registered);
  return oldest;
}

bool has_level_2(const JobContext& context) { return context.state().level() >= state::kLevel2; }

rt::Task<void> walk_segments(JobContext& context,
                             std::function<void(const state::SegmentInfo&)> visit) {
  constexpr std::size_t kSegmentsPerSlice = 2'048;
  std::optional<std::uint64_t> cursor = 0;
  while (cursor && context.may_go_on()) {
    cursor = context.state().visit_segments(*cursor, kSegmentsPerSlice, visit);
    if (cursor) co_await rt::yield(context.loop);
  }
}

std::int64_t extent_ms_max(JobContext& context, const api::TopicInfo& topic) {
  const api::TopicSettings& rules = rules_of(context, topic);
  if (!rules.remove_old || rules.retention_ms < 0) return -1;
  return std::max<std::int64_t>(
      {rules.retention_ms / kPartOfRetention, context.rules().retention_check / 1ms, 1});
}

const api::TopicSettings& rules_of(JobContext& context, const api::TopicInfo& topic) {
  return context.topic_settings.of(context.configs, context.state(), topic);
}

std::int64_t unmerged_lag_ms(const MaintenanceOptions& rules) {
  return rules.merge_before_compaction ? rules.merge_after / 1ms * kUnmergedLagFactor : 0;
}

std::uint64_t memory_weight_of(const JobContext& context, const api::TopicInfo& topic) {
  return api::wants_compression(context.configs, context.state(), topic) ? kTransformRatioMax : 1;
}

}  // namespace weir::engine
