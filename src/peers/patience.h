// Patience: counts the ticks for which another broker has kept us waiting.
//
// Ticks are counted and not time, because while our own loop stands still it neither asks nor
// listens. Tested in link_mesh_test.cc.
#pragma once

#include "peers/limits.h"

namespace weir::peers {

class Patience {
 public:
  explicit Patience(int ticks) : left_(ticks) {}

  /// Counts a tick that came `late` after its time, and returns true if it was the last one.
  bool runs_out(Duration late) {
    // What arrived during a stall is not read yet. A loop that is always late must still decide.
    excused_ = late >= kStall && !excused_;
    return !excused_ && --left_ <= 0;
  }

 private:
  int left_;
  bool excused_ = false;
};

}  // namespace weir::peers
