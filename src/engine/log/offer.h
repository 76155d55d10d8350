// Offer: numbered commands of one broker that may go into the entry at one position, and no other.
//
// Their owner has folded the position before. Once it has folded this one, it knows that the
// commands which are still pending can no longer land, whoever was given them.
//
// Tested in command_queue_test.cc and entry_plan_test.cc.
#pragma once

#include "base/bytes.h"
#include "state/entry.h"

namespace weir::engine {

struct Offer {
  state::CommandGroup group;
  /// The commands count from the beginning of these records.
  BytesChain inline_data;
};

}  // namespace weir::engine
