// LogPoller: keeps the follower up with the log when nothing else reads it.
//
// It catches up at the start, looks for entries of other brokers, and starts anew from a snapshot
// when the log was truncated beyond this broker. A look may cost money, so it looks often only
// while a client waits for what others write, and seldom while their entries are pushed.
//
// Tests: engine/cluster_faults_test.cc, engine/request_cost_test.cc, log/follower_test.cc.
#pragma once

#include <functional>

#include "engine/log/follower.h"
#include "engine/log/snapshotter.h"
#include "engine/members/membership.h"
#include "engine/options.h"
#include "rt/event.h"

namespace weir::engine {

class LogPoller {
 public:
  struct Parts {
    rt::Loop& loop;
    commitlog::CommitLog& log;
    Follower& follower;
    Snapshotter& snapshotter;
    const Membership& membership;
    Logger& logger;
    DecisionRing& decisions;
    /// Says whether any request waits for the state to change.
    std::function<bool()> requests_parked;
    /// Is called when a snapshot has replaced the state. It may not suspend.
    std::function<void()> after_reload;
  };
  LogPoller(Parts parts, const Options& options)
      : parts_(std::move(parts)), options_(options), wake_(parts_.loop) {}

  /// Loads the newest snapshot and folds the log to its end.
  rt::Task<Result<void>> catch_up(MonoTime deadline);
  /// Looks for entries of other brokers until stopped.
  rt::Task<void> run();
  void stop();

  /// A client wants something for which the entries of others may matter.
  void note_request() { asked_at_ = parts_.loop.now(); }
  /// Makes `run` work out anew when its next look is due.
  void wake() { wake_.notify_all(); }

 private:
  rt::Task<Result<void>> reload();
  bool clients_at_work() const;
  Duration pause() const;
  Duration unlooked_max() const;
  void adapt_pause(bool found);

  Parts parts_;
  const Options& options_;
  MonoTime asked_at_{};
  /// The pause between two looks while requests are parked.
  Duration busy_pause_{};
  bool stopping_ = false;
  rt::Event wake_;
};

}  // namespace weir::engine
