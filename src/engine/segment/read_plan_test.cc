#include "engine/segment/read_plan.h"

#include <gtest/gtest.h>

#include "engine/limits.h"
#include "engine/segment/segment.h"

namespace weir::engine {
namespace {

using Ranges = std::vector<ByteRange>;

constexpr std::uint64_t kSize = 32u << 20;
constexpr ByteRange kHeader{0, kSegmentHeaderBytes};
constexpr ByteRange kTail{kSize - kSegmentTailBytes, kSize};

state::SpanInfo span_at(ByteRange range, std::uint64_t segment_bytes = kSize) {
  state::SpanInfo span;
  span.object.bytes = segment_bytes;
  span.first_byte = static_cast<std::uint32_t>(range.begin);
  span.bytes = static_cast<std::uint32_t>(range.size());
  return span;
}

/// The requests that are made for spans at these places.
Ranges requests_for(const Ranges& places) {
  std::vector<state::SpanInfo> spans, planned;
  for (ByteRange place : places) spans.push_back(span_at(place));
  Ranges requests;
  for (const SpanRead& read : plan_reads(spans)) {
    requests.push_back({read.range.begin, read.with_footer ? kSize : read.range.end});
    for (const state::SpanInfo& span : read.spans) {
      EXPECT_TRUE(read.range.covers(range_of(span)));
      planned.push_back(span);
    }
  }
  EXPECT_EQ(planned, spans);
  return requests;
}

TEST(ReadPlan, a_small_segment_is_opened_with_one_request) {
  EXPECT_EQ(plan_opening(span_at({100, 200}, 1'000)).value(), (Ranges{{0, 1'000}}));
}

TEST(ReadPlan, an_opening_reads_across_a_gap_up_to_the_limit) {
  const ByteRange near{kHeader.end + kSegmentGapBytesMax, kTail.begin - kSegmentGapBytesMax};
  const ByteRange far{near.begin + 1, near.end - 1};
  EXPECT_EQ(plan_opening(span_at(near)).value(), (Ranges{{0, kSize}}));
  EXPECT_EQ(plan_opening(span_at(far)).value(), (Ranges{kHeader, far, kTail}));
}

TEST(ReadPlan, a_span_within_the_tail_comes_with_the_whole_tail) {
  EXPECT_EQ(plan_opening(span_at({kSize - 200, kSize - 100})).value(), (Ranges{kHeader, kTail}));
}

TEST(ReadPlan, a_span_that_overlaps_header_or_trailer_is_refused) {
  EXPECT_FALSE(plan_opening(span_at({kHeader.end - 1, 200})));
  EXPECT_FALSE(plan_opening(span_at({100, kSize - kSegmentTrailerBytes + 1})));
}

TEST(ReadPlan, an_opening_counts_the_copy_of_a_region_that_is_small_in_its_buffer) {
  EXPECT_EQ(opening_overhead_bytes(span_at({64, 864}, 900)), 100u);
  EXPECT_EQ(opening_overhead_bytes(span_at({64, 863}, 900)), 900u);
}

TEST(ReadPlan, spans_share_a_request_across_a_gap_up_to_the_limit) {
  const std::uint64_t next = 200 + kMergeGapBytesMax;
  EXPECT_EQ(requests_for({{100, 200}, {next, next + 9}}), (Ranges{{100, next + 9}}));
  const Ranges apart{{100, 200}, {next + 1, next + 9}};
  EXPECT_EQ(requests_for(apart), apart);
}

TEST(ReadPlan, only_a_single_span_makes_a_request_longer_than_the_limit) {
  const std::uint64_t full = 100 + kMergeRangeBytesMax;
  EXPECT_EQ(requests_for({{100, 200}, {200, full}, {full, 3 * full}}),
            (Ranges{{100, full}, {full, 3 * full}}));
}

TEST(ReadPlan, the_last_request_brings_a_footer_that_is_near_and_fits) {
  const std::uint64_t begin = kSize - kMergeRangeBytesMax;
  const std::uint64_t end = kSize - kSegmentGapBytesMax;
  EXPECT_EQ(requests_for({{begin, end}}), (Ranges{{begin, kSize}}));
  EXPECT_EQ(requests_for({{begin, end - 1}}), (Ranges{{begin, end - 1}}));
  EXPECT_EQ(requests_for({{begin - 1, end}}), (Ranges{{begin - 1, end}}));
}

}  // namespace

}  // namespace weir::engine
