// Maintenance: the jobs that work on records, wired. A new job is added in the constructor.
//
// Tests: maintenance/maintenance_test.cc.
#pragma once

#include "engine/jobs/runner.h"
#include "engine/maintenance/job_context.h"
#include "engine/maintenance/orphans_job.h"
#include "engine/upkeep/upkeep.h"

namespace weir::engine {

class Maintenance {
 public:
  /// The jobs share their budget with those of `upkeep`. `cache` may be null.
  Maintenance(Upkeep& upkeep, const api::TopicConfigs& configs, Cache* cache);

  void on_folded(const state::EntryView& entry) { orphans_.on_folded(entry); }
  /// Where the store can fill up, call this about once a second, on the engine's loop.
  void note_space(DiskSpace::Reading reading) { context_.space.note(reading); }

  Runner& runner() { return runner_; }
  const Runner& runner() const { return runner_; }
  JobContext& context() { return context_; }

 private:
  JobContext context_;
  Runner runner_;
  OrphansJob& orphans_;
};

}  // namespace weir::engine
