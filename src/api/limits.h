// The limits that every engine enforces and that the broker names in its answers.
//
// The fold applies them, so a change takes a new feature level, as in state/limits.h.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::api {

/// The level that this program writes for a new cluster, and the highest whose rules it knows.
inline constexpr std::uint16_t kFeatureLevelNewest = 2;

inline constexpr std::size_t kTopicNameBytesMax = 249;
inline constexpr std::int32_t kPartitionsPerTopicMax = 100'000;
/// Topics that a member of the consumer protocol names, or that its expression matches.
inline constexpr std::size_t kTopicsPerConsumerMax = 10'000;

inline constexpr std::size_t kTransactionalIdBytesMax = 32'767;
inline constexpr std::size_t kPartitionsPerTransactionMax = 65'536;
inline constexpr std::size_t kOpenTransactionsMax = 100'000;
/// Bounds the partitions of all open transactions together.
inline constexpr std::size_t kOpenPartitionsMax = 2'000'000;

}  // namespace weir::api
