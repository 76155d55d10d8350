#include "engine/groups/coordinator.h"

#include <algorithm>

namespace weir::engine {

namespace {

/// `run` measures nothing finer than its shortest pause, and notices peers within its longest.
constexpr Duration kStepMin = 5ms;
constexpr Duration kStepMax = 1s;

}  // namespace

Coordinator::Coordinator(Parts parts, const Options& options)
    // The log counts as unread after a little more than twice the longest pause of a lone poller.
    : clock_(parts.loop, parts.follower, parts.proposer, options),
      liveness_({.loop = parts.loop,
                 .follower = parts.follower,
                 .proposer = parts.proposer,
                 .membership = parts.membership,
                 .clock = clock_,
                 .logger = parts.logger,
                 .metrics = parts.metrics}),
      timers_({parts.loop, parts.follower, parts.proposer, clock_}),
      offset_expiry_({parts.loop, parts.follower, parts.proposer, parts.logger}, options),
      for_clients_(parts.loop, parts.proposer),
      parts_{.loop = parts.loop,
             .follower = parts.follower,
             .proposer = parts.proposer,
             .for_clients = for_clients_,
             .liveness = liveness_,
             .logger = parts.logger},
      rebalancer_(parts_),
      classic_(parts_, rebalancer_),
      consumer_(parts_, rebalancer_),
      offsets_(parts_, options),
      directory_(parts_),
      wake_(parts.loop),
      stopped_(parts.loop),
      scope_(parts.loop) {}

void Coordinator::on_folded(const state::EntryView& entry) {
  // Liveness must know who wrote the entry before it sees the signs of life in it.
  liveness_.on_folded(entry);
  if (running_) pass_on_changes();
  rebalancer_.on_folded(entry);
}

void Coordinator::pass_on_changes() {
  const state::ChangedGroups changed = parts_.follower.mutable_state().take_changed_groups();
  clock_.advance();
  liveness_.on_changed(changed);
  timers_.on_changed(changed);
  offset_expiry_.on_changed(changed);
  classic_.on_changed(changed);
  if (!changed.all && !changed.groups.empty()) wake_.notify_all();
}

void Coordinator::start() {
  running_ = true;
  pass_on_changes();
  scope_.spawn(keep_time());
  scope_.spawn(run());
}

/// This is a task of its own, as `run` waits for the store just when an outage must be noticed.
rt::Task<void> Coordinator::keep_time() {
  while (running_) {
    clock_.advance();
    co_await stopped_.wait_until(parts_.loop.now() + kStepMax);
  }
}

rt::Task<void> Coordinator::run() {
  while (running_) {
    clock_.advance();
    co_await liveness_.vouch_and_expire();
    co_await timers_.end_due_phases();
    co_await offset_expiry_.expire_if_due();
    const MonoTime now = parts_.loop.now();
    const MonoTime due =
        std::min({liveness_.next_due(), timers_.next_due(), offset_expiry_.next_due()});
    co_await wake_.wait_until(std::clamp<MonoTime>(due, now + kStepMin, now + kStepMax));
  }
}

void Coordinator::stop() {
  running_ = false;
  stopped_.notify_all();
  wake_.notify_all();
  for_clients_.stop();
  classic_.stop();
  rebalancer_.stop();
}

rt::Task<void> Coordinator::join() {
  co_await scope_.join();
  co_await rebalancer_.join();
}

}  // namespace weir::engine
