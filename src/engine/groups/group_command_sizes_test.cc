// What the broker itself proposes for groups may be more than one entry takes.
#include <gtest/gtest.h>

#include "engine/testing/consumer_groups_fixture.h"

namespace weir::engine {
namespace {

using testing::EngineNode;

class GroupCommandSizesTest : public testing::ConsumerGroupsFixture {
 protected:
  rt::Task<void> join(api::ConsumerHeartbeat request) {
    answers_.push_back(co_await a_->consumer_groups().heartbeat(std::move(request), soon("a")));
  }
  EngineNode& a_ = start("a");
  std::vector<api::ConsumerHeartbeatAnswer> answers_;
};

TEST_F(GroupCommandSizesTest, members_with_long_names_expire_in_several_commands) {
  for (int i = 0; i < 2'200; ++i) {
    api::ConsumerHeartbeat request = heartbeat_of({.id = std::string(4'000, 'm')});
    request.group = std::to_string(i) + std::string(4'000, 'g');
    request.settings.session_timeout_ms = 20'000;
    node("a").spawn(join(std::move(request)));
  }
  const auto members = [&] {
    std::size_t count = 0;
    a_->follower().state().groups().visit("", [&](const state::Group& group) {
      count += group.consumer()->members().size();
      return true;
    });
    return count;
  };
  world_.run_for(2s);
  ASSERT_EQ(members(), 2'200u);
  // The loss of the last peer starts all sessions anew, so that they end at the same moment.
  start("b");
  node("b").kill();
  world_.run_for(40s);
  EXPECT_EQ(members(), 0u);
}

TEST_F(GroupCommandSizesTest, joins_that_make_the_assignment_too_large_are_refused) {
  create_topic("a", a_, "t", 2);
  std::vector<api::NewTopic> topics(1'000);
  for (std::size_t i = 0; i < topics.size(); ++i)
    topics[i].name = "x" + std::to_string(i) + std::string(240, 'x');
  get(node("a"), a_->create_topics(std::move(topics), soon("a")));
  Member first{.id = "first"};
  converge("a", a_, {&first});
  for (int i = 0; i < 80; ++i) {
    api::ConsumerHeartbeat request = heartbeat_of({.id = "m" + std::to_string(i)});
    request.regex = "x.*|" + std::to_string(i);
    request.settings.assignment_interval_ms = 1'000;
    node("a").spawn(join(std::move(request)));
  }
  world_.run_for(3s);
  ASSERT_EQ(answers_.size(), 80u);
  ASSERT_TRUE(answers_.front().failure.has_value());
  EXPECT_EQ(answers_.front().failure->code, ErrorCode::too_large);
  converge("a", a_, {&first});
  EXPECT_EQ(group(a_).members().size(), 1u);
  EXPECT_EQ(first.owned.size(), 2u);
}

}  // namespace
}  // namespace weir::engine
