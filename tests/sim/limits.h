// Limits and sizes of the simulation, with units.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::sim {

/// The least that a run must contain.
inline constexpr std::uint64_t kRecordsMin = 10'000;
inline constexpr std::uint64_t kFaultsMin = 20;
inline constexpr Duration kFaultyTime = 60s;
/// After the last fault everything must be well within this time.
inline constexpr Duration kRecoveryMax = 120s;
/// The store must be clean after this time, of which a clock that was behind takes ten minutes, and
/// so many intervals of the horizon.
inline constexpr Duration kSettleMax = 30min;
inline constexpr int kSettleHorizonsMax = 12;
/// A run that has not sent its records by then is stuck.
inline constexpr Duration kRunMax = 600s;

/// How slowly and how fast a monotonic clock may run.
inline constexpr std::int64_t kClockRatePpmMin = 750'000;
inline constexpr std::int64_t kClockRatePpmMax = 1'350'000;

/// How long the faults of the workload `weather` go on.
inline constexpr Duration kStormTime = 100s;
/// How much of a disk brokers keep free of records, and how often they check.
inline constexpr std::uint64_t kDiskReserveBytes = 6u << 20;
inline constexpr Duration kRoomInterval = 1s;

/// How long a group works in fair weather, all members at once.
inline constexpr Duration kGroupFairTime = 20s;
/// A group that has committed less has seen nothing.
inline constexpr std::uint64_t kGroupCommitsMin = 20;

/// A run ends early after this many findings; the second limit is how many of one kind are kept.
inline constexpr std::size_t kFindingsMax = 20;
inline constexpr std::ptrdiff_t kFindingsPerKindMax = 5;
/// As Kafka's max.in.flight.requests.per.connection with idempotence.
inline constexpr std::size_t kBatchesInFlight = 5;

}  // namespace weir::sim
