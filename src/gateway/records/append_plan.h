// What the next append of a partition carries: the copies that it owes, then the waiting batches.
//
// Batches are judged as in the bucket engine (engine/produce/held_batches.h). A duplicate gets its
// first offset. A batch ahead of its sequence stays in the queue for a while, since its predecessor
// may be under way at another gateway, and is refused only by a fold that is proved up to date.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/partition.h"

namespace weir::gateway {

struct AppendRules {
  MonoTime now;
  LeaderEpoch epoch;
  /// The server or the stream takes no larger message, headers included.
  std::size_t message_bytes_max = 0;

  std::size_t body_bytes_max() const {
    return message_bytes_max - std::min(message_bytes_max, kAppendHeaderBytesMax);
  }
};

/// Answers the batches that need no append, and moves those that fit into a flight, which has no
/// nonce yet. Its body is empty if there is nothing to append now.
Flight plan_append(Partition& partition, const AppendRules& rules);

}  // namespace weir::gateway
