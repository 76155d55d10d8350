// GroupClock: the time by which groups measure silence and phases: the broker's monotonic clock,
// standing still while the broker cannot read the log or cannot write to it.
//
// During an outage of the store no voucher reaches the log, so nobody's silence says anything; a
// clock that ran on would expire everybody when the outage ends. `advance` is called at least once
// a second. Also here: which broker acts first.
//
// Tests: groups_outage_test.cc.
#pragma once

#include <optional>
#include <string_view>

#include "api/preferred_broker.h"
#include "base/time.h"
#include "engine/limits.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "rt/loop.h"

namespace weir::engine {

class GroupClock {
 public:
  GroupClock(rt::Loop& loop, const Follower& follower, const Proposer& proposer,
             const Options& options)
      : loop_(loop),
        follower_(follower),
        proposer_(proposer),
        unread_max_(options.session_timeout * 2 / 3 + 1s),
        last_(loop.now()) {}

  MonoTime now() const { return last_ - stood_; }
  void advance() {
    const MonoTime now = loop_.now();
    const bool unwritten = proposer_.pending() > 0 && proposer_.stalled_for() >= kTroubleShownAfter;
    if (unwritten || now - follower_.last_read() > unread_max_ || !follower_.halted().empty()) {
      stood_ += now - last_;
      last_outage_ = now;
    }
    last_ = now;
  }
  /// Converts a time of this clock to the loop's, assuming that no outage comes in between.
  MonoTime on_loop(MonoTime at) const { return at + stood_; }
  /// When it last stood still, by the loop's clock.
  std::optional<MonoTime> last_outage() const { return last_outage_; }

 private:
  rt::Loop& loop_;
  const Follower& follower_;
  const Proposer& proposer_;
  /// While the store answers, the log is read at least this often.
  Duration unread_max_;
  MonoTime last_;
  Duration stood_{};
  std::optional<MonoTime> last_outage_;
};

/// How much later brokers act that are not the preferred one of a group.
inline constexpr Duration kOthersLater = 1s;

/// Whether this broker is the first to act for `group`: the one that FindCoordinator names.
inline bool is_preferred(const state::State& state, Incarnation self, std::string_view group) {
  return api::is_preferred(state.brokers(), self, as_bytes(group));
}

}  // namespace weir::engine
