// Committed offsets stay while they may be in use, and where wall clocks are wrong from the start.
#include <gtest/gtest.h>

#include "engine/testing/groups_fixture.h"

namespace weir::engine {
namespace {

using testing::EngineNode;

constexpr Duration kEightDays = 8 * 24h;

class OffsetExpiryTest : public testing::GroupsFixture {
 protected:
  EngineNode& start_skewed(const std::string& host, Duration skew) {
    Options options = testing::quick_options(host);
    options.offsets_retention = retention_;
    options.offsets_retention_check = 5s;
    options.maintenance.clock_interval = options.maintenance.clock_interval_idle = 10s;
    rt::sim::SimNode& at = world_.start_node({.host = host, .wall_skew = skew});
    auto& engine = at.make<EngineNode>(at, testing::SharedStores{store_, log_}, options);
    EXPECT_TRUE(get(at, engine->start(soon(host))).has_value());
    return engine;
  }
  EngineNode& restart(Duration skew) {
    world_.run_for(30s);
    node("a").kill();
    return start_skewed("a", skew);
  }
  EngineNode& found() {
    EngineNode& a = start_skewed("a", 0s);
    at_ = {create_topic("a", a, "t"), PartitionIndex(0)};
    return a;
  }
  void commit_at(EngineNode& a) {
    ASSERT_TRUE(commit("a", a, {"", "", std::nullopt, -1}, at_, 3).ok());
  }
  std::size_t offsets_after(Duration time, EngineNode& a) {
    world_.run_for(time);
    return committed("a", a).offsets.size();
  }
  /// A stable classic group whose member "m" has committed once, and may be silent for long.
  EngineNode& found_with_member(std::string_view subscription) {
    retention_ = 1min;
    EngineNode& a = found();
    api::JoinRequest request = testing::join_of("m");
    request.session_timeout_ms = request.rebalance_timeout_ms = 600'000;
    request.protocols = {{"range", SharedBytes::copy_of(as_bytes(subscription))}};
    EXPECT_TRUE(join("a", a, request).ok());
    EXPECT_TRUE(sync("a", a, sync_of("m", 1, {"m"})).ok());
    EXPECT_TRUE(commit("a", a, {"", "m", std::nullopt, 1}, at_, 3).ok());
    return a;
  }
  static std::string subscription_to(char topic) {
    return std::string("\0\0\0\0\0\1\0\1", 8) + topic + "\xff\xff\xff\xff";
  }

  Duration retention_ = 168h;
  api::PartitionRef at_;
};

TEST_F(OffsetExpiryTest, a_broker_that_starts_days_ahead_expires_nothing) {
  commit_at(found());
  EXPECT_EQ(offsets_after(5min, restart(kEightDays)), 1u);
}

TEST_F(OffsetExpiryTest, a_commit_through_a_broker_that_is_days_behind_stays) {
  found();
  commit_at(restart(-kEightDays));
  EXPECT_EQ(offsets_after(15min, restart(0s)), 1u);
}

TEST_F(OffsetExpiryTest, a_commit_through_a_broker_that_is_days_ahead_expires_in_time) {
  retention_ = 2min;
  found();
  commit_at(restart(kEightDays));
  EngineNode& a = restart(0s);
  EXPECT_EQ(offsets_after(1min, a), 1u);
  EXPECT_EQ(offsets_after(2min, a), 0u);
}

TEST_F(OffsetExpiryTest, offsets_expire_although_no_broker_lives_as_long_as_they) {
  retention_ = 2min;
  commit_at(found());
  EXPECT_EQ(offsets_after(1min, restart(0s)), 1u);
  EXPECT_EQ(offsets_after(1min, restart(0s)), 0u);
}

TEST_F(OffsetExpiryTest, more_groups_than_one_command_can_name_expire_in_several) {
  retention_ = 1min;
  EngineNode& a = found();
  const auto commit_for = [](EngineNode& e, api::MemberId from, api::PartitionRef at,
                             MonoTime until) -> rt::Task<void> {
    EXPECT_TRUE((co_await e->offsets().commit_offsets(from, {{at, 1, -1, ""}}, until))[0].ok());
  };
  for (int i = 0; i < 4'500; ++i)
    node("a").spawn(commit_for(
        a, {std::to_string(i) + std::string(4'000, 'g'), "", std::nullopt, -1}, at_, soon("a")));
  world_.run_for(2min);
  EXPECT_EQ(a->follower().state().groups().count(), 0u);
}

TEST_F(OffsetExpiryTest, offsets_stay_between_the_last_member_and_its_successor) {
  EngineNode& a = found_with_member(subscription_to('t'));
  ASSERT_EQ(offsets_after(2min, a), 1u);
  api::JoinRequest successor = testing::join_of("next");
  successor.require_known_member = true;
  successor.session_timeout_ms = successor.rebalance_timeout_ms = 600'000;
  join("a", a, successor);
  get(node("a"), a->groups().leave("g", {{.member = "m"}}, soon("a")));
  ASSERT_TRUE(group(a)->empty());
  EXPECT_EQ(offsets_after(30s, a), 1u);
  EXPECT_EQ(offsets_after(12min, a), 0u);
}

TEST_F(OffsetExpiryTest, offsets_of_a_topic_that_no_member_reads_expire) {
  EXPECT_EQ(offsets_after(2min, found_with_member(subscription_to('u'))), 0u);
}

TEST_F(OffsetExpiryTest, offsets_stay_while_a_subscription_is_not_understood) {
  EXPECT_EQ(offsets_after(2min, found_with_member(R"({"topics":["t"]})")), 1u);
}

TEST_F(OffsetExpiryTest, offsets_stay_while_an_expression_is_not_resolved) {
  retention_ = 1min;
  EngineNode& a = found();
  commit_at(a);
  api::ConsumerHeartbeat request{.group = "g", .member = "m", .epoch = 0};
  request.regex = "t";
  request.settings.session_timeout_ms = request.settings.assignment_interval_ms = 600'000;
  request.epoch = get(node("a"), a->consumer_groups().heartbeat(request, soon("a"))).epoch;
  ASSERT_EQ(offsets_after(2min, a), 1u);
  request.regex = "t|u";
  ASSERT_TRUE(get(node("a"), a->consumer_groups().heartbeat(request, soon("a"))).ok());
  EXPECT_EQ(offsets_after(30s, a), 1u);
}

TEST_F(OffsetExpiryTest, offsets_stay_when_a_classic_join_follows_the_last_consumer_and_fails) {
  retention_ = 1min;
  EngineNode& a = found();
  commit_at(a);
  api::ConsumerHeartbeat request{.group = "g", .member = "m", .epoch = 0};
  request.topics = {{"t"}};
  request.settings.session_timeout_ms = 600'000;
  ASSERT_TRUE(get(node("a"), a->consumer_groups().heartbeat(request, soon("a"))).ok());
  ASSERT_EQ(offsets_after(2min, a), 1u);
  get(node("a"), a->consumer_groups().leave({.group = "g", .member = "m"}, false, {}, soon("a")));
  ASSERT_EQ(join("a", a, testing::join_of("new", "gone")).refusal, api::Refusal::unknown_member);
  EXPECT_EQ(offsets_after(30s, a), 1u);
  EXPECT_EQ(offsets_after(2min, a), 0u);
}

}  // namespace
}  // namespace weir::engine
