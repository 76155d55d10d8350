// Strangers: callers at a simulated broker's peer port that are no brokers of its cluster.
#pragma once

#include "rt/sim/node.h"
#include "rt/task.h"
#include "tests/sim/cluster.h"

namespace weir::sim {

/// Calls `broker` as an HTTP or Kafka client, as a broker of another cluster or protocol version,
/// or with random bytes or none. The task runs on `node`, and ends when the broker closes the
/// connection. The checker hears if the stranger is served. The arguments outlive the task.
rt::Task<void> call_as_stranger(Cluster& cluster, rt::sim::SimNode& node, std::size_t broker);

}  // namespace weir::sim
