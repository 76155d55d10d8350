// Distrust: the brokers that have lately failed in a role, so that the next one gets it.
//
// A broker is passed over for five seconds, and for twice as long each time that it fails again, up
// to a minute. A value.
//
// Tested in sequencer_test.cc and produce/packer_test.cc.
#pragma once

#include <algorithm>
#include <map>

#include "base/ids.h"
#include "base/time.h"

namespace weir::engine {

class Distrust {
 public:
  void note_failure(Incarnation broker, MonoTime now) {
    std::erase_if(failed_, [&](const auto& each) { return now - each.second.until > kLongest; });
    if (holds(broker, now)) return;
    Failed& failed = failed_[broker];
    failed.length = std::clamp(2 * failed.length, kShortest, kLongest);
    failed.until = now + failed.length;
  }
  void note_success(Incarnation broker) { failed_.erase(broker); }
  bool holds(Incarnation broker, MonoTime now) const {
    const auto found = failed_.find(broker);
    return found != failed_.end() && now < found->second.until;
  }

 private:
  static constexpr Duration kShortest = 5s;
  static constexpr Duration kLongest = 1min;
  struct Failed {
    MonoTime until{};
    Duration length{};
  };
  std::map<Incarnation, Failed> failed_;
};

}  // namespace weir::engine
