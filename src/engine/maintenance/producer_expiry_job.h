// ProducerExpiryJob: forgets producers that have written nothing for `producer.id.expiration.ms`.
//
// Each start of an idempotent client makes a new producer, which every broker would else remember
// for each of its partitions. Idle time is that of the cluster's clock since the producer's last
// entry. The command names that entry, so a batch that arrives meanwhile keeps the producer.
// Tested in ageing_test.cc.
#pragma once

#include "engine/maintenance/job_context.h"
#include "engine/upkeep/clock_job.h"
#include "state/commands/expire_producers.h"

namespace weir::engine {

class ProducerExpiryJob final : public Job {
 public:
  ProducerExpiryJob(JobContext& context, ClockJob& clock);
  std::string_view name() const override { return "producers"; }
  /// The period is short to keep the gauges fresh; an idle round costs next to nothing.
  Duration period() const override;
  rt::Task<Result<bool>> run_once() override;

 private:
  std::int64_t expiration_ms() const;
  state::command::ExpireProducers idle_at(std::int64_t now_ms) const;
  rt::Task<Result<bool>> expire();

  JobContext& context_;
  ClockJob& clock_;
  std::optional<MonoTime> checked_;
  Counter& expired_;
  Gauge& producers_;
  Gauge& pairs_;
};

}  // namespace weir::engine
