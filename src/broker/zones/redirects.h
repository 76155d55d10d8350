// Redirects: the partitions that one connection was lately told to read elsewhere (KIP-392).
//
// Such an answer has no records, so a client that cannot follow it would never get any. Therefore a
// partition is redirected once in a period, and served if the client asks again. Partitions are
// remembered by their hash in a fixed space; one that is mistaken for another waits a period.
// Tests: handlers/zones_test.cc.
#pragma once

#include <bitset>
#include <cstddef>

#include "base/time.h"
#include "broker/limits.h"

namespace weir::broker {

class Redirects {
 public:
  using Marks = std::bitset<kRedirectMarks>;

  /// Returns the marks of the current period, for the caller to read and to set.
  Marks& marks(MonoTime now) {
    if (now >= period_ends_) {
      marks_.reset();
      period_ends_ = now + kRedirectPeriod;
    }
    return marks_;
  }

 private:
  Marks marks_;
  MonoTime period_ends_ = MonoTime::min();
};

}  // namespace weir::broker
