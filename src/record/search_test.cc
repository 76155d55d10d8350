#include "record/search.h"

#include <gtest/gtest.h>

#include "record/batch_edit.h"
#include "record/batches_for_test.h"
#include "record/marker.h"

namespace weir::record {
namespace {

using codec::Codec;

std::vector<std::byte> batch_of(Offset base, std::initializer_list<std::int64_t> timestamps,
                                Codec codec = Codec::none) {
  BatchBuilder builder({.base_offset = base, .leader_epoch = LeaderEpoch(3), .codec = codec});
  for (std::int64_t timestamp : timestamps) builder.append({.timestamp = WallMillis(timestamp)});
  return test::finished(std::move(builder));
}

std::vector<std::byte> join(std::initializer_list<std::vector<std::byte>> batches) {
  std::vector<std::byte> region;
  for (const auto& batch : batches) region.insert(region.end(), batch.begin(), batch.end());
  return region;
}

// Timestamps by offset, from 10: 100 300 200 | 250 400 | 400 50.
std::vector<std::byte> region() {
  return join({batch_of(Offset(10), {100, 300, 200}), batch_of(Offset(13), {250, 400}, Codec::zstd),
               batch_of(Offset(15), {400, 50}, Codec::lz4)});
}

// "offset@timestamp", "none", or the error.
std::string text_of(const Checked<std::optional<TimestampMatch>>& match) {
  if (!match) return std::string(describe(match.error()));
  if (!*match) return "none";
  EXPECT_EQ((*match)->leader_epoch, LeaderEpoch(3));
  return std::to_string((*match)->offset.value) + "@" + std::to_string((*match)->timestamp.value);
}

std::string find(Bytes bytes, std::int64_t target, std::int64_t offset_min = 0) {
  return text_of(
      find_timestamp(bytes, {.target = WallMillis(target), .offset_min = Offset(offset_min)}));
}

std::string find_max(Bytes bytes, std::int64_t offset_min = 0) {
  return text_of(find_max_timestamp(bytes, {.offset_min = Offset(offset_min)}));
}

TEST(FindTimestamp, gives_the_first_record_that_reaches_the_target) {
  auto bytes = region();
  EXPECT_EQ(find(bytes, 0), "10@100");
  EXPECT_EQ(find(bytes, 100), "10@100");
  EXPECT_EQ(find(bytes, 101), "11@300");
  EXPECT_EQ(find(bytes, 301), "14@400");
  EXPECT_EQ(find(bytes, 401), "none");
  EXPECT_EQ(find(Bytes(), 0), "none");
}

TEST(FindTimestamp, markers_are_never_found) {
  const Buffer marker = build_marker({.offset = Offset(9), .timestamp = WallMillis(900)});
  const Bytes alone = marker.data();
  EXPECT_EQ(find(alone, 0), "none");
  EXPECT_EQ(find_max(alone), "none");
  const auto bytes = join({{alone.begin(), alone.end()}, region()});
  EXPECT_EQ(find(bytes, 0), "10@100");
  EXPECT_EQ(find_max(bytes), "14@400");
}

TEST(FindTimestamp, leaves_out_records_below_the_start) {
  auto bytes = region();
  EXPECT_EQ(find(bytes, 0, 12), "12@200");
  EXPECT_EQ(find(bytes, 300, 12), "14@400");
  EXPECT_EQ(find(bytes, 0, 17), "none");
}

TEST(FindTimestamp, goes_on_where_a_header_promises_too_much) {
  auto lying = batch_of(Offset(10), {100, 200});
  store_be<std::int64_t>(lying, at::max_timestamp, 9999);
  EXPECT_EQ(find(join({lying, batch_of(Offset(12), {500})}), 300), "12@500");
}

TEST(FindTimestamp, finds_a_base_timestamp_above_the_max_timestamp) {
  auto lying = batch_of(Offset(10), {500, 200});
  store_be<std::int64_t>(lying, at::max_timestamp, 200);
  EXPECT_EQ(find(lying, 300), "10@500");
}

TEST(FindTimestamp, log_append_time_belongs_to_the_first_record) {
  auto bytes = batch_of(Offset(10), {900, 950});
  set_log_append_time(bytes, WallMillis(300));
  EXPECT_EQ(find(bytes, 200), "10@300");
  EXPECT_EQ(find(bytes, 301), "none");
  EXPECT_EQ(find_max(bytes), "10@300");
}

TEST(FindMaxTimestamp, gives_the_first_of_the_greatest) {
  auto bytes = region();
  EXPECT_EQ(find_max(bytes), "14@400");
  EXPECT_EQ(find_max(bytes, 15), "15@400");
  EXPECT_EQ(find_max(bytes, 16), "16@50");
  EXPECT_EQ(find_max(bytes, 17), "none");
  EXPECT_EQ(find_max(Bytes()), "none");
}

TEST(FindMaxTimestamp, records_without_timestamp_do_not_count) {
  EXPECT_EQ(find_max(batch_of(Offset(0), {-1, -1})), "none");
  EXPECT_EQ(find_max(join({batch_of(Offset(0), {-1}), batch_of(Offset(1), {0, 7})})), "2@7");
}

TEST(FindMaxTimestamp, a_lying_header_does_not_win) {
  auto lying = batch_of(Offset(10), {100});
  store_be<std::int64_t>(lying, at::max_timestamp, 9999);
  EXPECT_EQ(find_max(join({lying, batch_of(Offset(11), {500})})), "11@500");
}

TEST(Search, passes_over_batches_that_compaction_emptied) {
  auto empty = test::finished(BatchBuilder({.base_offset = Offset(5), .last_offset_delta_min = 4}));
  auto bytes = join({empty, batch_of(Offset(10), {100})});
  EXPECT_EQ(find(bytes, 0), "10@100");
  EXPECT_EQ(find_max(bytes), "10@100");
}

TEST(Search, reports_malformed_regions_and_records) {
  auto cut = region();
  cut.pop_back();
  EXPECT_EQ(find(cut, 401), describe(BatchError::cut_off));
  EXPECT_EQ(find_max(cut), describe(BatchError::cut_off));
  auto bad = test::raw_batch({.records = test::bytes_of({2, 2})});
  EXPECT_EQ(find(bad, 0), describe(BatchError::malformed_record));
  EXPECT_EQ(find_max(bad), describe(BatchError::malformed_record));
}

TEST(FindTimestamp, reads_a_batch_whose_max_timestamp_is_unset) {
  auto unset = batch_of(Offset(1), {100, 300, 200});
  set_max_timestamp(unset, WallMillis(no_timestamp));
  const auto bytes = join({batch_of(Offset(0), {150}), unset});
  EXPECT_EQ(find(bytes, 250), "2@300");
  EXPECT_EQ(find_max(bytes), "2@300");
}

}  // namespace
}  // namespace weir::record
