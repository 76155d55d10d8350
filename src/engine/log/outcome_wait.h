// OutcomeWait: keeps the outcome of one command for a coroutine that waits or polls for it.
//
// It is shared with the command queue, because a command stays queued when a wait ends at its
// deadline. Used on the engine's loop. Tested in proposer_test.cc and members/membership_test.cc.
#pragma once

#include <optional>
#include <utility>

#include "engine/log/proposal.h"
#include "rt/event.h"
#include "rt/task.h"

namespace weir::engine {

class OutcomeWait final : public ProposalSink {
 public:
  explicit OutcomeWait(rt::Loop& loop) : changed_(loop) {}

  bool done() const { return outcome_.has_value(); }
  bool applied() const {
    return done() && *outcome_ && (*outcome_)->status == state::CommandStatus::applied;
  }
  /// Hands out the outcome, or the reason why the log had no room. Requires `done`.
  Result<state::CommandOutcome> take() {
    ENSURE(done());
    return std::move(*outcome_);
  }

  /// Waits for the outcome or for `interrupt`. Returns false if the deadline came first.
  rt::Task<bool> wait_until(MonoTime deadline) {
    if (done()) co_return true;
    const bool notified = co_await changed_.wait_until(deadline);
    co_return notified || done();
  }
  void interrupt() { changed_.notify_all(); }
  /// Lets the queue drop the command as soon as it is in no create that may still land.
  void abandon() { abandoned_ = true; }

  void on_outcome(const state::CommandOutcome& outcome) override { finish(outcome); }
  void on_failure(const Error& error) override { finish(std::unexpected(error)); }
  bool abandoned() const override { return abandoned_; }

 private:
  void finish(Result<state::CommandOutcome> outcome) {
    outcome_ = std::move(outcome);
    changed_.notify_all();
  }

  rt::Event changed_;
  std::optional<Result<state::CommandOutcome>> outcome_;
  bool abandoned_ = false;
};

}  // namespace weir::engine
