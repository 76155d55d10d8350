// What a seed chooses: brokers, storage, limits, feature level, and the manners of each writer.
#pragma once

#include <string>

#include "tests/sim/cluster.h"
#include "tests/sim/run.h"
#include "tests/sim/writer.h"

namespace weir::sim {

ClusterOptions draw_cluster(const RunOptions& options, rt::Random& random);
WriterOptions draw_writer(const RunOptions& options, PartitionRef at, rt::Random& random);
/// Describes the set-up for a run's report.
std::string to_text(const ClusterOptions& cluster);

}  // namespace weir::sim
