// The limits of the Kafka client. Everything that can grow has one.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::client {

inline constexpr std::size_t kBootstrapEndpointsMax = 64;

/// A response larger than this ends the connection.
inline constexpr std::uint32_t kResponseBytesMax = 128u << 20;
/// Requests that wait for their answer on one connection.
inline constexpr std::size_t kInFlightRequestsMax = 64;
inline constexpr Duration kConnectTimeout = 10s;
/// How long the first connection is tried; later ones as long as the caller's deadline lasts.
inline constexpr Duration kFirstConnectMax = 2s;
/// How long an answer may take when the caller names no deadline of its own.
inline constexpr Duration kRequestTimeout = 30s;

/// A session is renewed after this share of its lifetime, as by Kafka's Java client.
inline constexpr int kRenewalPercent = 85;
/// Brokers refuse more than one renewal a second.
inline constexpr Duration kRenewalPauseMin = 1100ms;
/// A renewal is answered after the requests before it, and JoinGroup may take minutes.
inline constexpr Duration kRenewalTimeout = 600s;
/// A longer session is renewed as if it had this length.
inline constexpr Duration kSessionMax = 24 * 3600s;

inline constexpr std::size_t kConnectionsMax = 256;
/// The pause before a retry doubles from the first to the last of these.
inline constexpr Duration kRetryPauseMin = 50ms;
inline constexpr Duration kRetryPauseMax = 1s;
/// The first pause is shorter while Apache Kafka writes the markers of the last transaction.
inline constexpr Duration kBusyPauseMin = 1ms;

inline constexpr std::size_t kProduceBatchBytesDefault = 256u << 10;
inline constexpr Duration kProduceLingerDefault = 5ms;
inline constexpr std::size_t kProduceBufferBytesMax = 32u << 20;
inline constexpr std::size_t kProduceInFlightMax = 5;
inline constexpr Duration kDeliveryTimeoutDefault = 120s;
inline constexpr Duration kTransactionTimeoutDefault = 60s;

inline constexpr Duration kGroupSessionTimeoutDefault = 45s;
inline constexpr Duration kGroupRebalanceTimeoutDefault = 60s;
inline constexpr Duration kGroupHeartbeatInterval = 3s;

inline constexpr std::uint32_t kFetchBytesMax = 16u << 20;
inline constexpr std::uint32_t kFetchPartitionBytesMax = 4u << 20;
inline constexpr Duration kFetchWaitDefault = 500ms;
/// Questions about more partitions go into several requests.
inline constexpr std::size_t kPartitionsPerRequestMax = 10'000;
inline constexpr std::ptrdiff_t kAclsPerRequestMax = 1'000;
inline constexpr std::size_t kTransactionalIdsPerRequestMax = 100;

}  // namespace weir::client
