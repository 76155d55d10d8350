// What one simulated gateway process consists of: the real engine, log, store and NATS client.
#pragma once

#include "tests/sim/process.h"

namespace weir::sim {

/// Makes a gateway in the process `node`.
Process& make_gateway(rt::sim::SimNode& node, Cluster& cluster, engine::Options options);

}  // namespace weir::sim
