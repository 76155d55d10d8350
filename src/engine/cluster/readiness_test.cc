#include "engine/cluster/readiness.h"

#include <gtest/gtest.h>

namespace weir::engine {

namespace {

TEST(Readiness, names_the_gravest_reason) {
  Readiness now{.has_node_id = true, .serving = true};
  EXPECT_EQ(not_ready_reason(now), std::nullopt);
  now.serving = false;
  EXPECT_EQ(not_ready_reason(now), "catching up or draining");
  now.has_node_id = false;
  EXPECT_EQ(not_ready_reason(now), "not registered yet");
  now.commit_trouble = "no space left";
  EXPECT_EQ(not_ready_reason(now), "cannot commit: no space left");
  now.halted = "the log is another cluster's";
  EXPECT_EQ(not_ready_reason(now), "halted: the log is another cluster's");
}

}  // namespace

}  // namespace weir::engine
