// The upgrade of a classic group whose assignor has given one partition to several members.
#include <gtest/gtest.h>

#include "engine/testing/groups_fixture.h"
#include "state/consumer_groups/embedded.h"

namespace weir::engine {
namespace {

class UpgradeTest : public testing::GroupsFixture {
 protected:
  /// Member "x" holds partition 0, and member "y" the one that is named.
  api::Refusal upgrade(FeatureLevel level, std::int32_t partition_of_y) {
    using std::string_view_literals::operator""sv;
    Options options = testing::quick_options("a");
    options.feature_level = level;
    testing::EngineNode& a = start("a", options);
    create_topic("a", a, "t", 2);
    for (const char* member : {"x", "y"}) {
      api::JoinRequest request = testing::join_of(member);
      request.initial_delay_ms = 500;
      // Version 0, the topic "t", no user data.
      request.protocols = {
          {"range", SharedBytes::copy_of(as_bytes("\0\0\0\0\0\1\0\1t\0\0\0\0"sv))}};
      join_later("a", a, request);
    }
    world_.run_for(2s);
    api::SyncRequest assigned = sync_of("x", 1);
    assigned.assignments.emplace_back("x", state::encode_assignment(0, {{"t", {0}}}));
    assigned.assignments.emplace_back("y", state::encode_assignment(0, {{"t", {partition_of_y}}}));
    EXPECT_TRUE(sync("a", a, assigned).ok());
    api::ConsumerHeartbeat joining;
    joining.group = "g";
    joining.member = "new";
    joining.topics = {{"t"}};
    joining.rebalance_timeout_ms = 10'000;
    const auto answer = get(node("a"), a->consumer_groups().heartbeat(joining, soon("a")));
    EXPECT_FALSE(answer.failure);
    return answer.refusal;
  }
};

TEST_F(UpgradeTest, level_1_refuses_what_brokers_could_fold_differently) {
  EXPECT_EQ(upgrade(FeatureLevel(1), 0), api::Refusal::group_exists);
}

TEST_F(UpgradeTest, level_1_upgrades_members_that_share_nothing) {
  EXPECT_EQ(upgrade(FeatureLevel(1), 1), api::Refusal::none);
}

TEST_F(UpgradeTest, level_2_upgrades_members_that_share_a_partition) {
  EXPECT_EQ(upgrade(FeatureLevel(2), 0), api::Refusal::none);
}

}  // namespace
}  // namespace weir::engine
