// Limits and sizes of the workload `transactions`, with units.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace weir::sim {

/// How long the faults go on.
inline constexpr Duration kTransactionsFaultyTime = 40s;
/// After the last fault, a record that its client has given up is stored within this time or never.
inline constexpr Duration kLateRecordsMax = 5s;
/// So many seeds must reach every case that the tally counts.
inline constexpr std::size_t kSeedsForEveryCase = 100;

}  // namespace weir::sim
