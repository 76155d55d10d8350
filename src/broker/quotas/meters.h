// The two ways in which Kafka measures the use of a quota. Both are values without a clock.
//
// Times may come slightly out of order, because several threads read them; time never runs back.
// Tests: budget_test.cc.
#pragma once

#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.h"
#include "broker/quotas/limits.h"

namespace weir::broker {

inline double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }

struct WindowShape {
  std::size_t samples = kWindowSamplesMax;
  Duration sample = 1s;

  Duration length() const { return sample * static_cast<std::int64_t>(samples); }
};

/// The sum of the last samples, of which the newest is under way (KIP-13).
class RateWindow {
 public:
  RateWindow(WindowShape shape, MonoTime now) : shape_(shape), now_(now), newest_began_(now) {}

  void advance(MonoTime now);
  /// A negative amount takes back what was added lately.
  void add(double amount);
  double total() const;
  /// Returns the time over which the total is averaged. It is never shorter than the full samples,
  /// so a client that was idle may use their worth at once.
  Duration span() const { return shape_.length() - shape_.sample + (now_ - newest_began_); }
  const WindowShape& shape() const { return shape_; }

 private:
  WindowShape shape_;
  MonoTime now_;
  MonoTime newest_began_;
  std::size_t newest_ = 0;
  std::array<double, kWindowSamplesMax> samples_{};
};

/// Counts the tokens that are missing from a bucket (KIP-599). Unlike a window, it forgets a large
/// amount only as fast as the quota pays for it.
class TokenBucket {
 public:
  explicit TokenBucket(MonoTime now) : now_(now) {}

  void refill(MonoTime now, double per_second);
  /// A negative amount gives tokens back.
  void take(double amount);
  double missing() const { return missing_; }

 private:
  MonoTime now_;
  double missing_ = 0;
};

}  // namespace weir::broker
