// RetentionJob: moves the starts of partitions up, as their topics' settings ask (retention.h).
//
// Each topic belongs to one live broker. A start is proposed with the start and the versions of the
// settings that it was judged by, so a broker that slept for a day cannot apply yesterday's
// settings. Every broker tells its clock when records wait only for that, whoever's topic it is:
// the cluster's time is a median.
// Tested in maintenance_test.cc and ageing_test.cc.
#pragma once

#include <string>

#include "engine/maintenance/job_context.h"
#include "engine/maintenance/retention_watch.h"
#include "engine/upkeep/clock_job.h"
#include "state/commands/advance_start.h"

namespace weir::engine {

class RetentionJob final : public Job {
 public:
  RetentionJob(JobContext& context, ClockJob& clock);
  std::string_view name() const override { return "retention"; }
  Duration period() const override { return context_.rules().retention_check; }
  rt::Task<Result<bool>> run_once() override;

 private:
  /// Applies retention to all topics. Returns whether records wait for the cluster's clock.
  rt::Task<Result<bool>> walk();
  Offset watched_end(const api::PartitionRef& at, const api::TopicSettings& rules);
  rt::Task<Result<void>> propose(state::command::AdvanceStart command);

  JobContext& context_;
  ClockJob& clock_;
  RetentionWatch watch_;
  Counter& advanced_;
};

}  // namespace weir::engine
