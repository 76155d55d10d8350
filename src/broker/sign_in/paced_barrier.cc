#include "broker/sign_in/paced_barrier.h"

#include <algorithm>

#include "broker/sign_in/limits.h"

namespace weir::broker {

MonoTime PacedBarrier::next_allowed() const {
  return paid_until_ - (kSignInBarrierBurst - 1) * kSignInBarrierGap;
}

rt::Task<bool> PacedBarrier::prove(Need need) {
  rt::Loop& loop = engine_.loop();
  while (proven_ < need.since) {
    if (loop.now() >= need.deadline) co_return false;
    if (running_) {
      co_await ended_.wait_until(need.deadline);
      continue;
    }
    running_ = true;
    if (loop.now() < next_allowed()) co_await rt::sleep_until(loop, next_allowed());
    const MonoTime began = loop.now();
    paid_until_ = std::max(paid_until_, began) + kSignInBarrierGap;
    const Result<void> passed = co_await engine_.barrier(need.deadline);
    running_ = false;
    ended_.notify_all();
    if (!passed) co_return false;
    proven_ = began;
  }
  co_return true;
}

rt::Task<bool> PacedBarrier::catch_up(MonoTime deadline) {
  const MonoTime now = engine_.loop().now();
  return prove(
      {.since = now >= next_allowed() ? now : now - kSignInStateAgeMax, .deadline = deadline});
}

}  // namespace weir::broker
