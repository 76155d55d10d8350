// LineAllowance: a token bucket for log lines that clients cause. It counts the lines it refuses.
// Tests: access/audit_log_test.cc, server_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>

#include "base/time.h"

namespace weir::broker {

class LineAllowance {
 public:
  struct Rate {
    int burst = 0;
    /// One more line is allowed after each such time.
    Duration refill{};
  };
  explicit LineAllowance(Rate rate) : rate_(rate), tokens_(rate.burst) {}

  /// If a line may be written, returns how many were refused since the last one.
  std::optional<std::uint64_t> take(MonoTime now) {
    while (tokens_ < rate_.burst && now - refilled_ >= rate_.refill) {
      ++tokens_;
      refilled_ += rate_.refill;
    }
    if (tokens_ == rate_.burst) refilled_ = now;
    if (tokens_ == 0) {
      ++refused_;
      return std::nullopt;
    }
    --tokens_;
    return std::exchange(refused_, 0);
  }

 private:
  Rate rate_;
  int tokens_;
  MonoTime refilled_{};
  std::uint64_t refused_ = 0;
};

}  // namespace weir::broker
