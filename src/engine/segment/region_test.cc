#include "engine/segment/region.h"

#include <gtest/gtest.h>
#include <string>

#include "codec/crc32c.h"
#include "engine/segment/region_transform.h"
#include "record/builder.h"

namespace weir::engine {
namespace {

class RegionTest : public ::testing::Test {
 protected:
  RegionTest() {
    const std::string value(2'000, 'x');
    record::BatchBuilder builder(record::BatchOptions{});
    for (int i = 0; i < 2; ++i)
      builder.append({.timestamp = WallMillis(1), .value = as_bytes(value)});
    stored_ = std::move(builder).finish().value();
    span_.base = Offset(10);
    span_.epoch = LeaderEpoch(3);
    span_.records = footer_[0].records = 2;
    span_.bytes = footer_[0].bytes = static_cast<std::uint32_t>(stored_.size());
  }
  void make_final() {
    stored_ = final_batches(std::move(stored_), span_).value();
    span_.object.is_final = true;
    footer_[0].crc32c = codec::crc32c(stored_.view());
  }
  void flip(std::size_t at) { stored_.mutable_view()[at] ^= std::byte{1}; }
  static Offset base_of(const SharedBytes& batches) {
    return record::BatchIterator(batches.view()).next().value()->base_offset();
  }

  SharedBytes stored_;
  state::SpanInfo span_;
  std::vector<KnownRegion> footer_{KnownRegion{}};
};

TEST_F(RegionTest, owned_bytes_are_stamped_without_a_copy) {
  const std::byte* memory = stored_.view().data();
  const SharedBytes batches = final_batches(std::move(stored_), span_).value();
  EXPECT_EQ(batches.view().data(), memory);
  EXPECT_EQ(base_of(batches), span_.base);
}

TEST_F(RegionTest, shared_bytes_are_never_stamped) {
  const SharedBytes before = SharedBytes::copy_of(stored_.view());
  EXPECT_TRUE(verified_batches(stored_, {.records = 2}));
  EXPECT_EQ(base_of(copy_final_batches(stored_.view(), span_, nullptr).value()), span_.base);
  EXPECT_EQ(base_of(copy_final_batches(stored_.view(), span_, &footer_).value()), span_.base);
  EXPECT_EQ(stored_, before);
}

TEST_F(RegionTest, a_compressed_region_is_restored_before_it_is_stamped) {
  const KnownRegion region{.raw_bytes = span_.bytes, .transform = RegionTransform::zstd};
  EXPECT_EQ(base_of(final_batches(compress_region(stored_).value(), span_, region).value()),
            span_.base);
}

TEST_F(RegionTest, batches_that_are_cut_damaged_or_too_few_are_refused) {
  EXPECT_FALSE(verified_batches(stored_, {.records = 3}));
  EXPECT_FALSE(verified_batches(stored_.slice(0, 100), {.records = 2}));
  flip(100);
  EXPECT_FALSE(verified_batches(stored_, {.records = 2}));
}

TEST_F(RegionTest, final_batches_may_leave_gaps_but_lie_within_the_claim_and_end_with_it) {
  make_final();
  EXPECT_TRUE(verified_batches(stored_, {.records = 7, .final_base = Offset(5)}));
  EXPECT_FALSE(verified_batches(stored_, {.records = 1, .final_base = Offset(11)}));
  EXPECT_FALSE(verified_batches(stored_, {.records = 1, .final_base = Offset(10)}));
  EXPECT_FALSE(verified_batches(stored_, {.records = 3, .final_base = Offset(10)}));
}

TEST_F(RegionTest, a_damaged_epoch_stops_a_rewrite_only_where_it_would_be_kept) {
  flip(record::at::leader_epoch);
  EXPECT_TRUE(copy_final_batches(stored_.view(), span_, &footer_));
  make_final();
  EXPECT_TRUE(copy_final_batches(stored_.view(), span_, &footer_));
  flip(record::at::leader_epoch);
  EXPECT_FALSE(copy_final_batches(stored_.view(), span_, &footer_));
  EXPECT_FALSE(copy_final_batches(stored_.view(), span_, nullptr));
}

TEST_F(RegionTest, a_footer_must_agree_with_the_log) {
  EXPECT_TRUE(find_region(footer_, span_, footer_[0].at));
  EXPECT_FALSE(find_region(footer_, span_, api::PartitionRef{{}, PartitionIndex(7)}));
  ++span_.records;
  EXPECT_FALSE(find_region(footer_, span_));
}

TEST_F(RegionTest, an_entry_with_another_nonce_counts_as_gone) {
  EXPECT_TRUE(inline_data({}, span_.object));
  span_.object.nonce_tag = 1;
  EXPECT_EQ(inline_data({}, span_.object).error().code, ErrorCode::not_found);
}

TEST_F(RegionTest, a_slice_must_lie_within_what_was_read) {
  const std::uint64_t end = 50 + stored_.size();
  EXPECT_EQ(slice_region(stored_, {50, end}, 50).value(), stored_);
  EXPECT_FALSE(slice_region(stored_, {49, end}, 50));
  EXPECT_FALSE(slice_region(stored_, {50, end + 1}, 50));
}

}  // namespace

}  // namespace weir::engine
