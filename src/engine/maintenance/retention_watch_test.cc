// Records without timestamps, which only their commit dates.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class RetentionWatchTest : public testing::MaintenanceFixture {
 protected:
  RetentionWatchTest() { rules().retention_check = 10s; }
};

TEST_F(RetentionWatchTest, the_old_reading_of_a_quiet_broker_does_not_age_new_records) {
  rules().clock_interval_idle = 30min;
  begin();
  begin("b");
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "300000"}});
  world_.run_for(10min);
  write(at, {.timestamp = -1});
  world_.run_for(290s);
  EXPECT_EQ(read(at).size(), 1u);
  world_.run_for(1min);
  EXPECT_EQ(read(at).size(), 0u);
}

TEST_F(RetentionWatchTest, records_that_no_broker_watches_long_enough_go_an_hour_late) {
  begin();
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "600000"}});
  write(at, {.timestamp = -1});
  for (int minutes = 0; minutes < 80; minutes += 8) {
    world_.run_for(8min);
    begin();
  }
  EXPECT_EQ(read(at).size(), 0u);
}

}  // namespace
}  // namespace weir::engine
