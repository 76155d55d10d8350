// When an ENSURE fails, the last decisions are printed before the process dies.
//
// Tests: none of its own; base/decision_ring_test.cc tests what is printed.
#pragma once

#include "base/decision_ring.h"

namespace weir::app {

/// Names the ring to print. Set null before that ring is destroyed.
void set_ring_to_dump(const DecisionRing* ring);

}  // namespace weir::app
