// The pace of maintenance must not be below that of the flushes that it cleans up after.
#include "engine/jobs/pacer.h"

#include <gtest/gtest.h>

#include "engine/limits.h"
#include "engine/testing/cluster_fixture.h"

namespace weir::engine {
namespace {

using PacerTest = testing::ClusterFixture;

/// Returns the wait of requests that take five seconds themselves.
rt::Task<Duration> wait_under_load(rt::Loop& loop, std::uint64_t requests_per_second) {
  Pacer pacer(loop, {requests_per_second, 1u << 30}, [] { return true; });
  for (int i = 0; i < 100; ++i) {
    co_await pacer.take(100);
    co_await rt::sleep_for(loop, 50ms);
  }
  co_return pacer.waited();
}

TEST_F(PacerTest, gives_way_only_where_requests_are_scarce) {
  rt::sim::SimNode& a = world_.start_node({.host = "a"});
  EXPECT_GE(get(a, wait_under_load(a.loop(), 50)), 3s);
  EXPECT_LT(get(a, wait_under_load(a.loop(), 100'000)), kGiveWayPause);
}

TEST_F(PacerTest, steady_producers_leave_maintenance_half_of_the_time) {
  rt::sim::SimNode& a = world_.start_node({.host = "a"});
  EXPECT_LE(get(a, wait_under_load(a.loop(), 50)) / 1s, 6);
}

TEST_F(PacerTest, entries_of_a_local_log_are_no_requests) {
  Options options = testing::quick_options("a");
  options.maintenance.requests_per_second = 1;
  options.maintenance.merge_interval = options.maintenance.merge_after = 5s;
  testing::EngineNode& a = start("a", options);
  const api::PartitionRef at{create_topic("a", a, "t", 1), PartitionIndex(0)};
  for (int i = 0; i < 200; ++i) ASSERT_TRUE(produce("a", a, testing::batch_of(at, {"v"})).ok());
  world_.run_for(1min);
  EXPECT_FALSE(a->follower().state().oldest_inline());
}

}  // namespace
}  // namespace weir::engine
