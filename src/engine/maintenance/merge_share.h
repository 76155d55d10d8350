// MergeShare: which spans a broker merges. Pure.
//
// A segment of flushes holds spans of all partitions. Where each broker merges its own partitions,
// all of them read it, and in many ranges. So where requests cost money, flushes are shared out by
// time: objects that follow each other in the log form a stripe, and the brokers take stripes in
// turn. What is still there after a while goes to another broker, so a slow one holds nothing up.
// All other spans belong to the preferred broker of their partition.
//
// Brokers that have folded the same entries agree. Where they do not, a guard refuses the later
// one. Tested in merge_share_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>

#include "state/numbered_spans.h"

namespace weir::engine {

/// A stripe has so many objects for each of `merge_spans_min`. Brokers must agree on this, so it
/// cannot follow their memory. At a high load a stripe fills a few passes.
inline constexpr std::uint64_t kStripeObjectsPerSpan = 32;

struct Stripes {
  /// One stripe has so many objects.
  std::uint64_t objects = 1;
  std::size_t brokers = 1;
  /// The place of this broker among the live ones.
  std::size_t own = 0;
  /// A flush changes hands whenever it has grown older by so much, in the cluster's time.
  std::int64_t hand_over_ms = 1;
};

struct MergeShare {
  /// Whether this is the preferred broker of the partition that is being looked at.
  bool has_partition = true;
  /// Without stripes, flushes go with their partition too.
  std::optional<Stripes> stripes = std::nullopt;
  /// From this age on, the compaction of the partition may be working on a flush. The flush then
  /// goes with the partition, since only that broker knows when to leave it alone.
  std::int64_t compacted_from_ms = INT64_MAX;
};

enum class Claim : std::uint8_t {
  none,
  own,
  /// Another broker had the span first, and has not merged it.
  taken_over,
};

/// Says whether a small or inline span of a flush is this broker's to merge.
Claim claim_on_flush(const state::State& state, const state::NumberedSpan& span,
                     const MergeShare& share);

}  // namespace weir::engine
