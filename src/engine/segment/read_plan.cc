#include "engine/segment/read_plan.h"

#include <algorithm>

#include "base/narrow.h"
#include "engine/limits.h"
#include "engine/segment/segment.h"

namespace weir::engine {

ByteRange range_of(const state::SpanInfo& span) {
  return {span.first_byte, std::uint64_t{span.first_byte} + span.bytes};
}

ByteRange tail_of(const state::ObjectRef& segment) {
  return {segment.bytes - std::min(segment.bytes, kSegmentTailBytes), segment.bytes};
}

Result<std::vector<ByteRange>> plan_opening(const state::SpanInfo& span) {
  const ByteRange region = range_of(span);
  const ByteRange tail = tail_of(span.object);
  if (region.begin < kSegmentHeaderBytes || region.end + kSegmentTrailerBytes > tail.end)
    return fail(ErrorCode::corrupt, "the span lies outside of the segment");
  std::vector<ByteRange> ranges{{0, kSegmentHeaderBytes}};
  for (const ByteRange next : {ByteRange{std::min(region.begin, tail.begin), region.end}, tail}) {
    if (next.begin <= ranges.back().end + kSegmentGapBytesMax)
      ranges.back().end = next.end;
    else
      ranges.push_back(next);
  }
  return ranges;
}

bool is_worth_copying(const state::SpanInfo& span, std::uint64_t other_bytes) {
  constexpr std::uint64_t kUncopiedRatioMin = 8;
  return span.bytes < other_bytes * kUncopiedRatioMin;
}

std::size_t opening_overhead_bytes(const state::SpanInfo& span) {
  const std::uint64_t around =
      std::min(span.object.bytes - std::min<std::uint64_t>(span.object.bytes, span.bytes),
               2 * kSegmentGapBytesMax + kSegmentTailBytes);
  return narrow<std::size_t>(is_worth_copying(span, around) ? around + span.bytes : around);
}

std::vector<SpanRead> plan_reads(std::span<const state::SpanInfo> spans) {
  std::vector<SpanRead> reads;
  while (!spans.empty()) {
    ByteRange range = range_of(spans.front());
    std::size_t count = 1;
    for (; count < spans.size(); ++count) {
      const ByteRange next = range_of(spans[count]);
      const ByteRange joined{range.begin, std::max(range.end, next.end)};
      if (next.begin > range.end + kMergeGapBytesMax || joined.size() > kMergeRangeBytesMax) break;
      range = joined;
    }
    const std::uint64_t size = spans.front().object.bytes;
    const bool with_footer = count == spans.size() && size >= range.end &&
                             size - range.end <= kSegmentGapBytesMax &&
                             size - range.begin <= kMergeRangeBytesMax;
    reads.push_back({spans.first(count), range, with_footer});
    spans = spans.subspan(count);
  }
  return reads;
}

}  // namespace weir::engine
