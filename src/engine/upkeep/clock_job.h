// ClockJob: tells the cluster what this broker's wall clock says, so that retention has a time and
// entries have commit times (state/cluster/log_clock.h).
//
// While records arrive, every broker reports its clock once per interval. In an idle cluster it
// does so rarely, unless something waits for time to pass. The first report comes right after the
// start, however often that is: in a cluster that knows no time, nothing becomes due.
// Tested in maintenance_test.cc and ageing_test.cc.
#pragma once

#include <optional>

#include "engine/jobs/job.h"
#include "engine/upkeep/settled_clock.h"

namespace weir::engine {

class ClockJob final : public Job {
 public:
  explicit ClockJob(CoreJobContext& context) : context_(context) {}
  std::string_view name() const override { return "clock"; }
  /// Retention that is looked at more often than usual needs the time as often.
  Duration period() const override;
  rt::Task<Result<bool>> run_once() override;
  void on_folded(const state::EntryView& entry);
  /// Reports the clock, unless that was just done, and returns whether the cluster's time has
  /// advanced. A job calls this when something is due by this broker's clock alone.
  rt::Task<Result<bool>> catch_up();

 private:
  rt::Task<Result<void>> report_clock();

  CoreJobContext& context_;
  SettledClock settled_;
  bool records_arrived_ = true;
  std::optional<MonoTime> told_;
  bool is_ahead_ = false;
  bool warned_ = false;
};

}  // namespace weir::engine
