// Job: one kind of maintenance, done again and again by every broker for its share.
//
// A job looks at the folded state, does what is due, and proposes commands whose guards make a
// second broker that does the same harmless. It may be killed between any two of its steps: what it
// has uploaded and not committed is an orphan, what it has deleted and not told is deleted again.
//
// Tests: maintenance/ownership_test.cc, maintenance/every_step_test.cc.
#pragma once

#include <algorithm>
#include <string_view>

#include "base/log.h"
#include "base/metrics.h"
#include "base/result.h"
#include "commitlog/commit_log.h"
#include "engine/jobs/destruction_guard.h"
#include "engine/jobs/disk_space.h"
#include "engine/jobs/log_waste.h"
#include "engine/jobs/pacer.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "engine/options.h"
#include "objstore/object_store.h"
#include "rt/off_loop.h"
#include "rt/turn.h"
#include "rt/workers.h"

namespace weir::engine {

/// What the jobs of one runner share; it outlives them. Jobs that work on records extend it.
struct CoreJobContext {
  rt::Loop& loop;
  objstore::ObjectStore& store;
  commitlog::CommitLog& log;
  Follower& follower;
  Proposer& proposer;
  /// Long work runs on this pool, or on the loop if it is null.
  rt::Workers* workers;
  const Options& options;
  Pacer& pacer;
  /// Steps that hold much memory take turns. The compaction of one large partition does not.
  rt::Turn* turn;
  Logger& logger;
  Metrics& metrics;
  DestructionGuard& guard;
  DiskSpace& space;
  const LogWaste& waste;
  /// The log was folded up to here when this process began to serve.
  Position started_at = {};
  /// Set when the broker stops: a job ends at its next step.
  bool stopping = false;

  const state::State& state() const { return follower.state(); }
  const MaintenanceOptions& rules() const { return options.maintenance; }
  bool may_go_on() const { return !stopping && follower.halted().empty() && !follower.truncated(); }
};

/// A broker may live for less than a job's period, so it does not wait for one after its start.
inline constexpr Duration kFirstRoundAfter = 5s;

class Job {
 public:
  virtual ~Job() = default;
  virtual std::string_view name() const = 0;
  virtual Duration period() const = 0;
  /// Returns the time from the start of the broker to the first round.
  virtual Duration first_pause(Duration cluster_age) const {
    return cluster_age < period() ? period() : std::min(period(), kFirstRoundAfter);
  }
  /// Does one round. Returns true if more is due at once.
  virtual rt::Task<Result<bool>> run_once() = 0;
};

/// Whether this broker is the one of the live ones that does `what` (rendezvous hash).
bool is_mine(const CoreJobContext& context, Bytes what);
bool is_mine(const CoreJobContext& context, std::string_view what);
bool is_mine(const CoreJobContext& context, const api::PartitionRef& at);

/// Returns the position after the second-newest noted snapshot. The floor never passes it.
Position noted_floor(const state::State& state);

template <class F>
auto off_loop(CoreJobContext& context, F work) {
  return rt::off_loop(context.loop, context.workers, std::move(work));
}

/// How long a job waits for the outcome of a command.
inline constexpr Duration kJobProposeWait = 30s;

}  // namespace weir::engine
