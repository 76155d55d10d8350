#include "broker/sign_in/work_turns.h"

#include <algorithm>
#include <utility>

#include "broker/sign_in/limits.h"

namespace weir::broker {

rt::Task<bool> WorkTurns::take(std::string address, MonoTime deadline) {
  if (std::exchange(taken_, true)) {
    if (line_.size() >= kWaitingChecksMax || waiting_from_[address] >= kWaitingChecksPerAddressMax)
      co_return false;
    Waiter waiter{.called = rt::Event(loop_)};
    const auto place = line_.emplace(round_ + ++waiting_from_[address], &waiter);
    co_await waiter.called.wait_until(deadline);
    if (--waiting_from_[address] == 0) waiting_from_.erase(address);
    if (!waiter.has_turn) {
      line_.erase(place);
      co_return false;
    }
  }
  taken_at_ = loop_.now();
  co_return true;
}

void WorkTurns::give_back() {
  taken_ = !line_.empty();
  if (!taken_) return;
  const auto [round, next] = *line_.begin();
  line_.erase(line_.begin());
  round_ = round;
  next->has_turn = true;
  next->called.notify_all();
}

rt::Task<void> WorkTurns::give_back_after_failure() {
  co_await rt::sleep_for(loop_, std::min(kRestPerFailedWork * (loop_.now() - taken_at_), kRestMax));
  give_back();
}

}  // namespace weir::broker
