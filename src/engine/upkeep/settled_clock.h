// SettledClock: the wall time that a broker tells the cluster. Pure.
//
// The fold believes a step of up to an hour at once, and times the settling of a larger one on the
// clock that made it (state/cluster/log_clock.h). Only the process can see that its wall clock has
// jumped. So a jump ahead is held back until it has lasted for the settling time on the monotonic
// clock; meanwhile the time goes on from where it was. A step back is told at once, and so is a
// step so large that the fold lets it settle.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"

namespace weir::engine {

class SettledClock {
 public:
  /// Returns the time to report, in milliseconds since 1970, given what both clocks say now.
  std::int64_t read(WallMillis wall, MonoTime now);

 private:
  /// Wall time less monotonic time: as it is told, and as it has been since `jumped_at_ms_`.
  std::optional<std::int64_t> told_lead_ms_;
  std::int64_t lead_ms_ = 0;
  std::int64_t jumped_at_ms_ = 0;
};

}  // namespace weir::engine
