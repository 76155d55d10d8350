#include "admin/load.h"

#include <gtest/gtest.h>

#include <vector>

namespace weir::admin {
namespace {

TEST(Load, parked_requests_are_not_busy) {
  const api::Status status = {{"folded", 9U}, {"parked_fetches", 5U}, {"parked_group_calls", 2U}};
  EXPECT_EQ(busy_requests(10, status), 3);
  EXPECT_EQ(busy_requests(6, status), 0);
}

TEST(Load, memory_pressure_is_that_of_the_fullest_pool_but_the_cache) {
  MemoryPool in("in", 1000);
  MemoryPool out("out", 10);
  MemoryPool cache("cache", 10);
  const std::vector<const MemoryPool*> pools = {&in, &out, &cache};
  in.reserve_above_limit(200);
  out.reserve_above_limit(7);
  cache.reserve_above_limit(10);
  EXPECT_EQ(memory_pressure_percent(pools), 70);
  in.reserve_above_limit(5000);
  EXPECT_EQ(memory_pressure_percent(pools), 100);
}

}  // namespace
}  // namespace weir::admin
