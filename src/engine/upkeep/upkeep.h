// Upkeep: the background work that any cluster needs, wired.
//
// It tells the cluster the time, compares digests and truncates the log. It also owns what all jobs
// of a broker share, such as their budget of requests; other jobs get that through `context`.
//
// Tests: those of its parts, and cluster/cluster_core_test.cc.
#pragma once

#include <functional>
#include <vector>

#include "engine/jobs/runner.h"
#include "engine/log/snapshotter.h"
#include "engine/upkeep/clock_job.h"
#include "engine/upkeep/digest_watch.h"

namespace weir::engine {

class Upkeep {
 public:
  struct Parts {
    rt::Loop& loop;
    objstore::ObjectStore& store;
    commitlog::CommitLog& log;
    Follower& follower;
    Proposer& proposer;
    Snapshotter& snapshotter;
    /// Long work runs on this pool, or on the loop if it is null.
    rt::Workers* workers;
    Logger& logger;
    Metrics& metrics;
    /// Says whether clients wait for the store, so that jobs should give way.
    std::function<bool()> busy;
  };
  Upkeep(Parts parts, const Options& options);

  void on_folded(const state::EntryView& entry);
  rt::Task<void> run() { return runner_.run(); }
  void stop() { runner_.stop(); }

  const CoreJobContext& context() const { return context_; }
  ClockJob& clock() { return clock_; }
  /// Returns one row for each job. `others` stand after the clock, which they rely on, and before
  /// truncation, which they clear the way for.
  std::vector<api::Status> status(const std::vector<api::Status>& others) const;

 private:
  Pacer pacer_;
  rt::Turn turn_;
  DiskSpace space_;
  DestructionGuard guard_;
  LogWaste waste_;
  CoreJobContext context_;
  DigestWatch digests_;
  Runner runner_;
  ClockJob& clock_;
};

}  // namespace weir::engine
