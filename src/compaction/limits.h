// Limits of the layer `compaction`.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::compaction::limits {

/// A map that is fuller than this becomes slow (linear probing).
inline constexpr std::size_t key_map_load_percent = 85;
/// Offsets that one run maps: they are kept as 32-bit differences.
inline constexpr std::int64_t mapped_offsets_max = 0xffff'fffe;
/// Below this many dirty bytes a run is not worth its requests.
inline constexpr std::uint64_t dirty_bytes_min = std::uint64_t{1} << 20;

static_assert(key_map_load_percent < 100, "an empty slot ends a search");

}  // namespace weir::compaction::limits
