// Coordinator: owns everything that one broker does for groups, and keeps time for it.
//
// Any broker coordinates any group. Requests go straight to the four parts that serve them. `run`
// does what falls due without a request: vouchers, expiries and the ends of phases.
//
// Tests: every test of this folder that starts a broker.
#pragma once

#include "base/log.h"
#include "base/metrics.h"
#include "engine/groups/classic_groups.h"
#include "engine/groups/committed_offsets.h"
#include "engine/groups/consumer_groups.h"
#include "engine/groups/group_clock.h"
#include "engine/groups/group_directory.h"
#include "engine/groups/group_liveness.h"
#include "engine/groups/group_timers.h"
#include "engine/groups/offset_expiry.h"
#include "engine/members/membership.h"
#include "engine/options.h"
#include "rt/event.h"
#include "rt/scope.h"

namespace weir::engine {

class Coordinator {
 public:
  struct Parts {
    rt::Loop& loop;
    Follower& follower;
    Proposer& proposer;
    const Membership& membership;
    Logger& logger;
    Metrics& metrics;
  };
  Coordinator(Parts parts, const Options& options);

  api::GroupApi& classic() { return classic_; }
  api::ConsumerGroupApi& consumer() { return consumer_; }
  CommittedOffsets& offsets() { return offsets_; }
  api::GroupDirectoryApi& directory() { return directory_; }

  /// Returns how many joins and syncs wait for their group.
  std::size_t parked() const { return classic_.parked(); }
  /// Lets parked requests check their `cancelled` flag.
  void wake_parked() { classic_.wake_all(); }

  void on_folded(const state::EntryView& entry);
  /// The follower starts anew from a snapshot.
  void reloaded() { rebalancer_.reloaded(); }

  /// Begins to measure time. Members are not held to account for the replay before it.
  void start();
  /// Ends parked requests, and lets all tasks end.
  void stop();
  rt::Task<void> join();

 private:
  void pass_on_changes();
  rt::Task<void> run();
  rt::Task<void> keep_time();

  GroupClock clock_;
  GroupLiveness liveness_;
  GroupTimers timers_;
  OffsetExpiry offset_expiry_;
  GroupProposer for_clients_;
  GroupParts parts_;
  Rebalancer rebalancer_;
  ClassicGroups classic_;
  ConsumerGroups consumer_;
  CommittedOffsets offsets_;
  GroupDirectory directory_;
  bool running_ = false;
  rt::Event wake_;
  rt::Event stopped_;
  rt::Scope scope_;
};

}  // namespace weir::engine
