// The limits of quotas.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace weir::broker {

/// The budgets of one kind of quota take this much memory at most, which is about 20,000 of them.
inline constexpr std::size_t kBudgetBytesMax = std::size_t{8} << 20;
/// A window that is configured with more samples gets longer ones instead.
inline constexpr std::size_t kWindowSamplesMax = 11;
inline constexpr Duration kWindowMax = 1h;

inline constexpr Duration kThrottleMax = 1h;
/// Kafka's bound for `request_percentage` and `connection_creation_rate`.
inline constexpr Duration kShortThrottleMax = 1s;
/// `request_rate` also delays heartbeats, so it stays well below the clients' time-outs.
inline constexpr Duration kRequestRateThrottleMax = 10s;

/// What a request counts towards `request_percentage` for the work that is not measured: the system
/// calls, and its time on the engine's loop.
inline constexpr Duration kUnmeasuredWork = 25us;

/// Connections beyond their address's quota are closed after a delay, and at once while this many
/// wait for that. They take descriptors from those that the process keeps for itself.
inline constexpr std::size_t kHeldConnectionsMax = 16;

/// Under `quota.scope=cluster` a broker measures its loads and reads the others' this often.
/// Otherwise it only looks whether the scope has changed.
inline constexpr Duration kShareInterval = 1s;
inline constexpr Duration kScopeInterval = 5s;
/// The least time between two writes of reports, which bounds their cost.
inline constexpr Duration kReportPause = 2s;
/// A write may take this long, and one that failed is repeated after as long.
inline constexpr Duration kReportWaitMax = 5s;
/// The reports of one broker take this much of the room for security records: about 1,000.
inline constexpr std::size_t kReportBytesMax = std::size_t{128} << 10;
/// The reports of a broker that is gone count for the length of a usual window.
inline constexpr Duration kGoneLoadCounts = 11s;

}  // namespace weir::broker
