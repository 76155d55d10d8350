// Leader, epoch and replicas of one partition: what Metadata and DescribeTopicPartitions say alike.
// Tests: metadata_test.cc.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "api/catalog.h"
#include "broker/placement.h"

namespace weir::broker::handlers {

struct PartitionLayout {
  std::int32_t leader = 0;
  std::int32_t epoch = 0;
  std::vector<std::int32_t> replicas;
};

/// `placement.known()` must hold.
inline PartitionLayout layout_of(const Placement& placement, const api::TopicInfo& topic,
                                 std::int32_t partition, std::int16_t replicas_min = 1) {
  const api::PartitionRef at{topic.id, PartitionIndex(partition)};
  const NodeId leader = placement.leader(at);
  return {leader.value, placement.epoch().value,
          placement.replicas(at, leader, std::max(topic.replication_factor, replicas_min))};
}

}  // namespace weir::broker::handlers
