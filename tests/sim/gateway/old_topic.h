// OldTopic: a topic that old gateways have made and filled before the first weir gateway starts.
//
// Its streams have either spelling of the subject, and may have huge sequences and offsets, foreign
// messages, and messages that were deleted. The checker hears of the records once the gateways have
// given the topic an id.
#pragma once

#include <string>
#include <vector>

#include "tests/sim/batches.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

/// Stamps a batch, as an old gateway does.
BytesChain stamped(const MadeBatch& batch, Offset base);

class OldTopic {
 public:
  static constexpr const char* kName = "from-before";
  static constexpr std::int32_t kPartitions = 2;

  /// Creates and fills the streams. The records of partition n belong to the checker's stream n.
  OldTopic(NatsCluster& nats, WallMillis now, rt::Random& random);
  /// The checker must not have any stream yet.
  void tell(Checker& checker, TopicId id) const;

 private:
  struct Stored {
    MadeBatch batch;
    Offset base;
  };
  std::vector<Stored> fill(NatsCluster& nats, std::int32_t partition, rt::Random& random) const;

  WallMillis now_;
  std::vector<std::vector<Stored>> partitions_;
};

}  // namespace weir::sim
