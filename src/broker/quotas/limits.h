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

}  // namespace weir::broker
