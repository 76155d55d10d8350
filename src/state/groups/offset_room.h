// Whether the state has room for one more committed offset. Pure, and part of the fold.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "base/ids.h"

namespace weir::state {

/// A snapshot repeats the id of a group with each of its offsets. So a group gets no new offset if
/// the cluster's offsets, each with an id of this length, would take more than this.
inline constexpr std::uint64_t kOffsetGroupIdsBytesMax = std::uint64_t{512} << 20;

struct OffsetDemand {
  /// The number of offsets that the cluster holds, and the total size of their metadata.
  std::uint64_t offsets = 0;
  std::uint64_t metadata_bytes_total = 0;
  /// The sizes of the group id and the metadata of the new commit.
  std::size_t group_id_bytes = 0;
  std::size_t metadata_bytes = 0;
  /// The size of the metadata that is replaced; absent for a group's first commit to a partition.
  std::optional<std::size_t> metadata_bytes_before = {};
};

bool offset_fits(const OffsetDemand& demand, FeatureLevel level);

}  // namespace weir::state
