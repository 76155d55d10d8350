// What is wrong with one partition stays with it when segments are rewritten.
#include <gtest/gtest.h>

#include "codec/crc32c.h"
#include "engine/maintenance/span_source.h"
#include "engine/testing/maintenance_fixture.h"
#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

class RewriteDamageTest : public testing::MaintenanceFixture {
 protected:
  RewriteDamageTest() { rules().retention_check = 10s; }
  api::PartitionRef compacted(const std::string& name) {
    return make_topic(name, {{"cleanup.policy", "compact"}, {"min.cleanable.dirty.ratio", "0"}});
  }
  state::SpanInfo first_span(api::PartitionRef at) {
    state::SpanInfo first;
    state().visit_spans(at, Offset(0), [&](const state::SpanInfo& span) {
      first = span;
      return false;
    });
    return first;
  }
  /// Topic "a" with these keys, compacted into one segment with topic "b", which follows it.
  void share_a_segment(std::string_view keys, std::size_t bytes_of_b) {
    begin();
    a_ = compacted("a");
    b_ = compacted("b");
    for (char key : keys) write(a_, {.key = std::string(1, key)});
    write(b_, {.value = testing::noise(bytes_of_b)});
    world_.run_for(2min);
    ASSERT_TRUE(first_span(a_).object.is_final);
    ASSERT_EQ(segment_name(first_span(a_).object), segment_name(first_span(b_).object));
  }
  void flip(std::size_t byte_of_a, int bits) {
    const state::SpanInfo span = first_span(a_);
    std::string text = text_of(segment_name(span.object));
    char& byte = text[span.first_byte + byte_of_a];
    byte = static_cast<char>(byte ^ bits);
    put(segment_name(span.object), text);
  }
  bool is_taken(const state::SpanInfo& span) {
    JobContext context = a()->maintenance().context();
    context.cache = nullptr;
    FailingObjects failing;
    SpanSource source(context, failing);
    requests_ = 0;
    script_.before = [this](objstore::Request& request) {
      requests_ += request.name.starts_with("data/") ? 1 : 0;
      return 0ms;
    };
    const std::vector<state::SpanInfo> spans{span};
    EXPECT_TRUE(get(node("a"), source.load(spans)).has_value());
    return source.find(span) != nullptr;
  }

  static constexpr std::size_t kFarFromTheFooter = 900'000;
  api::PartitionRef a_, b_;
  int requests_ = 0;
};

TEST_F(RewriteDamageTest, a_damaged_epoch_spreads_to_no_other_partition_and_can_be_restored) {
  share_a_segment("x", 8);
  const state::SpanInfo damaged = first_span(a_);
  flip(record::at::leader_epoch, 0x80);
  begin();
  write(a_, {.key = "new"});
  write(b_, {.key = "new"});
  world_.run_for(2min);
  begin();
  EXPECT_EQ(read(b_).size(), 2u);
  ASSERT_EQ(first_span(a_), damaged);
  flip(record::at::leader_epoch, 0x80);
  EXPECT_EQ(read(a_).size(), 2u);
}

TEST_F(RewriteDamageTest, a_record_whose_offset_moved_into_a_gap_is_not_taken) {
  share_a_segment("xxy", kFarFromTheFooter);
  EXPECT_TRUE(is_taken(first_span(a_)));
  EXPECT_EQ(requests_, 2);
  flip(record::at::base_offset + 7, 1);
  EXPECT_FALSE(is_taken(first_span(a_)));
}

TEST_F(RewriteDamageTest, a_region_without_gaps_and_of_one_epoch_needs_no_footer) {
  share_a_segment("xyz", kFarFromTheFooter);
  EXPECT_TRUE(is_taken(first_span(a_)));
  EXPECT_EQ(requests_, 1);
  flip(record::at::leader_epoch + 3, 1);
  EXPECT_FALSE(is_taken(first_span(a_)));
}

TEST_F(RewriteDamageTest, another_object_under_the_name_of_a_segment_is_not_taken) {
  options_.inline_bytes = 0;
  begin();
  a_ = make_topic("a");
  b_ = make_topic("b");
  write(a_, {.timestamp = true_time() - 1'000});
  write(b_, {});
  put(segment_name(first_span(a_).object), text_of(segment_name(first_span(b_).object)));
  EXPECT_FALSE(is_taken(first_span(a_)));
}

TEST_F(RewriteDamageTest, a_batch_that_claims_two_billion_records_stops_no_merge) {
  begin();
  a_ = make_topic("a");
  b_ = make_topic("b");
  record::BatchBuilder builder(
      {.codec = codec::Codec::gzip, .last_offset_delta_min = INT32_MAX - 1});
  builder.append({.timestamp = WallMillis(true_time())});
  Buffer claim = std::move(builder).finish().value();
  store_be<std::int32_t>(claim.data(), record::at::record_count, INT32_MAX);
  store_be<std::uint32_t>(claim.data(), record::at::crc,
                          codec::crc32c(Bytes(claim.data()).subspan(record::at::attributes)));
  write_batch(a_, std::move(claim));
  write(a_, {});
  write(b_, {}, 40);
  world_.run_for(5min);
  EXPECT_EQ(counted("weir_merge_spans_total"), 42u);
}

}  // namespace
}  // namespace weir::engine
