#include "engine/log/outcomes.h"

#include <gtest/gtest.h>

namespace weir::engine {

namespace {

using api::Refusal;

TEST(Outcomes, each_item_has_its_own_and_an_unanswered_one_is_malformed) {
  const state::CommandOutcome command{.items = {{}, {.refusal = Refusal::not_found}}};
  const auto outcomes = item_outcomes(command, 3);
  EXPECT_TRUE(outcomes[0].ok());
  EXPECT_EQ(outcomes[1].refusal, Refusal::not_found);
  EXPECT_EQ(outcomes[2].refusal, Refusal::malformed);
}

TEST(Outcomes, a_refused_command_refuses_its_items) {
  const state::CommandOutcome command{.refusal = Refusal::limit_reached};
  EXPECT_EQ(item_outcome(command, 1).refusal, Refusal::limit_reached);
  EXPECT_EQ(sole_outcome(command).refusal, Refusal::limit_reached);
}

TEST(Outcomes, a_failed_command_fails_its_items) {
  const Result<state::CommandOutcome> command = fail(ErrorCode::timed_out, "late");
  EXPECT_TRUE(item_outcome(command, 1).failure.has_value());
  EXPECT_TRUE(sole_outcome(command).failure.has_value());
}

TEST(Outcomes, a_sole_item_counts_but_need_not_exist) {
  EXPECT_TRUE(sole_outcome(state::CommandOutcome()).ok());
  const state::CommandOutcome command{.items = {{.refusal = Refusal::not_found}}};
  EXPECT_EQ(sole_outcome(command).refusal, Refusal::not_found);
}

}  // namespace

}  // namespace weir::engine
