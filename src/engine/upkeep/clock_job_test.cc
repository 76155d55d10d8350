// What a wall clock that jumps under a running broker does to the records of its cluster.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class ClockJumpTest : public testing::MaintenanceFixture {
 protected:
  /// The fold would believe either step at once, and together they exceed the retention.
  api::PartitionRef write_and_jump_twice() {
    rules().retention_check = 10s;
    begin();
    const api::PartitionRef at = make_topic("t", {{"retention.ms", "2400000"}});
    write(at, {});
    for (int jump = 0; jump < 2; ++jump) {
      world_.run_for(2min);
      node("a").jump_wall_clock(25min);
    }
    return at;
  }
};

TEST_F(ClockJumpTest, two_jumps_of_less_than_an_hour_that_are_put_right_in_time_end_no_record) {
  const api::PartitionRef at = write_and_jump_twice();
  world_.run_for(9min);
  EXPECT_LE(state().clock_ms(), true_time());
  node("a").jump_wall_clock(-50min);
  world_.run_for(20min);
  EXPECT_EQ(read(at).size(), 1u);
}

TEST_F(ClockJumpTest, two_jumps_that_last_for_ten_minutes_are_believed) {
  const api::PartitionRef at = write_and_jump_twice();
  world_.run_for(11min);
  EXPECT_EQ(read(at).size(), 0u);
}

}  // namespace
}  // namespace weir::engine
