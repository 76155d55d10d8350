// IdExpiryJob: forgets transactional ids that have not changed for
// `transactional.id.expiration.ms`.
//
// The time is that of the cluster's clock. The command names the last change, so an id that is used
// meanwhile stays. Tested in transaction_timeouts_test.cc.
#pragma once

#include "engine/jobs/job.h"
#include "engine/upkeep/clock_job.h"

namespace weir::engine {

class IdExpiryJob final : public Job {
 public:
  IdExpiryJob(CoreJobContext& context, ClockJob& clock);
  std::string_view name() const override { return "transactional_ids"; }
  Duration period() const override;
  rt::Task<Result<bool>> run_once() override;

 private:
  /// Whether only the cluster's clock, which is told seldom, keeps the oldest id from expiring.
  bool waits_for_clock() const;
  std::int64_t expiration_ms() const { return context_.rules().transactional_id_expiration / 1ms; }

  CoreJobContext& context_;
  ClockJob& clock_;
  Counter& expired_;
};

}  // namespace weir::engine
