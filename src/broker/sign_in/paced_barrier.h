// PacedBarrier: the barriers that sign-ins need, at a rate that a flood of them cannot raise.
//
// A barrier costs a request to the store. Sign-ins that come now and then each get a fresh one, so
// a new or changed password counts on every broker at once. When they come faster, successes may
// rest on a slightly older state, and only refusals wait for the next barrier.
// It is used on the engine's loop. Tests: sign_in_test.cc.
#pragma once

#include "api/engine.h"
#include "rt/event.h"

namespace weir::broker {

class PacedBarrier {
 public:
  explicit PacedBarrier(api::Engine& engine) : engine_(engine), ended_(engine.loop()) {}

  struct Need {
    /// The state must hold all that was committed before this moment.
    MonoTime since;
    MonoTime deadline;
  };
  /// These two return false if the store does not answer in time.
  rt::Task<bool> prove(Need need);
  /// Brings the state as near to the present as can be afforded.
  rt::Task<bool> catch_up(MonoTime deadline);

 private:
  MonoTime next_allowed() const;

  api::Engine& engine_;
  /// The last barrier that succeeded began at this time.
  MonoTime proven_ = MonoTime::min();
  /// Each barrier adds one gap to this time, which may run a burst ahead of the clock.
  MonoTime paid_until_{};
  bool running_ = false;
  rt::Event ended_;
};

}  // namespace weir::broker
