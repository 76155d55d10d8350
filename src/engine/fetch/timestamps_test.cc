// The greatest timestamp of a partition whose youngest record is gone.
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

}  // namespace
}  // namespace weir::engine
