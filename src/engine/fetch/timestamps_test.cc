// Searches by time: where the youngest record is gone, and where the store is slow or lacks data.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class GreatestTimestampTest : public testing::MaintenanceFixture {
 protected:
  /// Offset 0 is the youngest and deleted; offset 1, of the same batch, has time 500.
  std::int64_t found_with(const std::vector<std::int64_t>& later_batches) {
    begin();
    const api::PartitionRef at = make_topic("t", {{"retention.ms", "-1"}});
    write_batch(at, batch({{.timestamp = 1'000}, {.timestamp = 500}}));
    for (const std::int64_t time : later_batches) write(at, {.timestamp = time});
    EXPECT_TRUE(get(node("a"), a()->delete_records({{at, Offset(1)}}, soon("a"))).front().ok());
    return get(node("a"), a()->find_timestamps({{at, api::kQueryMaxTimestamp}}, soon("a")))
        .front()
        .offset.value;
  }
};

TEST_F(GreatestTimestampTest, is_found_in_another_span) {
  EXPECT_EQ(found_with({600, 900, 900, 700}), 3);
}

TEST_F(GreatestTimestampTest, stays_in_the_first_span_where_no_other_is_younger) {
  EXPECT_EQ(found_with({400, 500}), 1);
}

class WideSearchTest : public testing::MaintenanceFixture {
 protected:
  /// Each partition has one record in a segment, and the broker has none of them in memory.
  WideSearchTest() {
    options_.inline_bytes = 0;
    rules().enabled = false;
    const TopicId topic = create_topic("a", begin(), "t", 400);
    std::vector<api::ProduceItem> items;
    for (std::int32_t p = 0; p < 400; ++p) {
      queries_.push_back({{topic, PartitionIndex(p)}, 0});
      items.push_back(testing::batch_of(queries_.back().at, {"x"}));
    }
    get(node("a"), a()->produce(std::move(items), soon("a")));
    begin();
    script_.before = [](objstore::Request&) { return 50ms; };
  }
  std::vector<api::TimestampAnswer> search_for(Duration time) {
    return get(node("a"), a()->find_timestamps(queries_, node("a").loop().now() + time));
  }

  std::vector<api::TimestampQuery> queries_;
};

TEST_F(WideSearchTest, partitions_are_searched_side_by_side) {
  const MonoTime begun = node("a").loop().now();
  for (const api::TimestampAnswer& answer : search_for(30s)) EXPECT_EQ(answer.offset, Offset(0));
  EXPECT_LT(node("a").loop().now() - begun, 10s);
}

TEST_F(WideSearchTest, what_is_left_at_the_deadline_is_timed_out) {
  const std::vector<api::TimestampAnswer> answers = search_for(1s);
  EXPECT_EQ(answers.front().offset, Offset(0));
  ASSERT_TRUE(answers.back().failure.has_value());
  EXPECT_EQ(answers.back().failure->code, ErrorCode::timed_out);
}

TEST_F(WideSearchTest, a_lost_object_is_unavailable_as_for_a_fetch) {
  queries_.resize(1);
  ASSERT_TRUE(get(node("observer"), store_.remove({objects("data/").begin()->first})).has_value());
  const api::TimestampAnswer answer = search_for(30s).front();
  ASSERT_TRUE(answer.failure.has_value());
  EXPECT_EQ(answer.failure->code, ErrorCode::unavailable);
}

}  // namespace
}  // namespace weir::engine
