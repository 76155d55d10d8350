// ReadPlan: which byte ranges of a segment to ask the store for. Pure.
//
// A request costs more than a few hundred kilobytes that are read in vain, so ranges that lie near
// each other become one. The distances are in engine/limits.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "base/result.h"
#include "state/state.h"

namespace weir::engine {

struct ByteRange {
  std::uint64_t begin = 0;
  std::uint64_t end = 0;

  std::uint64_t size() const { return end - begin; }
  bool covers(ByteRange other) const { return begin <= other.begin && other.end <= end; }
  friend bool operator==(const ByteRange&, const ByteRange&) = default;
};

ByteRange range_of(const state::SpanInfo& span);
/// Returns the end of a segment, where all but the longest footers lie.
ByteRange tail_of(const state::ObjectRef& segment);

inline constexpr std::size_t kOpeningRangesMax = 3;
/// Plans the reads that bring the header, the span and the tail of a segment, in that order.
/// Errors: corrupt, if the span does not lie between header and trailer.
Result<std::vector<ByteRange>> plan_opening(const state::SpanInfo& span);
/// Whether a region should be copied out of a buffer, so as not to keep `other_bytes` in memory.
bool is_worth_copying(const state::SpanInfo& span, std::uint64_t other_bytes);
/// Estimates the memory that an opening takes beside the region, while it is under way.
std::size_t opening_overhead_bytes(const state::SpanInfo& span);

/// One request, and the spans that it brings.
struct SpanRead {
  std::span<const state::SpanInfo> spans;
  ByteRange range;
  /// The end of the segment is so near that the request should go on to there, for the footer.
  bool with_footer = false;
};
/// Plans the reads for spans of one segment, which are sorted by their first byte.
std::vector<SpanRead> plan_reads(std::span<const state::SpanInfo> spans);

}  // namespace weir::engine
