// Groups after an outage in which the log could be read but took no entry. Creates have no clear
// answer, so that no command can be taken back.
#include <gtest/gtest.h>

#include "engine/testing/groups_fixture.h"
#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::EngineNode;

api::JoinRequest join_as(const std::string& member, const std::string& known = "") {
  api::JoinRequest request = testing::join_of(member, known);
  request.session_timeout_ms = 45'000;
  request.rebalance_timeout_ms = 300'000;
  return request;
}

class GroupOutageTest : public testing::GroupsFixture {
 protected:
  testing::SteeredBroker& steered(const std::string& host) {
    Options options = testing::quick_options(host);
    options.session_timeout = 10min;
    rt::sim::SimNode& at = world_.start_node({.host = host});
    auto& engine =
        at.make<testing::SteeredBroker>(at, testing::SharedStores{store_, log_}, options);
    EXPECT_TRUE(get(at, engine->start(soon(host))).has_value());
    return engine;
  }
  void form_group() {
    ASSERT_TRUE(join("a", a_, join_as("old")).ok());
    ASSERT_TRUE(sync("a", a_, sync_of("old", 1, {"old"})).ok());
  }
  void expect_alone_within(Duration time, api::JoinRequest request) {
    auto& answer = join_later("a", a_, std::move(request));
    world_.run_for(time);
    ASSERT_TRUE(answer.has_value()) << "the group stands still";
    EXPECT_EQ(answer->members.size(), 1u);
  }
  api::ConsumerHeartbeatAnswer consumer_beat(const std::string& member, std::int32_t epoch) {
    api::ConsumerHeartbeat request{
        .group = "g", .member = member, .member_is_drawn = epoch == 0, .epoch = epoch};
    request.topics = {{"t"}};
    request.rebalance_timeout_ms = 300'000;
    request.owned.emplace();
    request.settings.session_timeout_ms = 45'000;
    request.settings.assignment_interval_ms = 0;
    return get(node("a"), a_->consumer_groups().heartbeat(std::move(request), soon("a")));
  }
  /// The partitions that a new member of the consumer protocol has some seconds after it joined.
  std::size_t partitions_of_newcomer() {
    api::ConsumerHeartbeatAnswer answer = consumer_beat("new", 0);
    for (int i = 0; i < 5; ++i) {
      world_.run_for(1s);
      answer = consumer_beat("new", answer.epoch);
    }
    return answer.assignment ? answer.assignment->size() : 0;
  }
  /// The only consumer of "t" is moved on by an assignment for a second one of `topic`, which the
  /// log takes long after its proposer has given up. Returns the partitions that it then holds.
  std::size_t partitions_after_late_assignment(const std::string& topic) {
    world_.run_for(5s);
    const api::ConsumerHeartbeatAnswer joined = consumer_beat("old", 0);
    api::ConsumerHeartbeat brief{.group = "g", .member = "old", .epoch = joined.epoch};
    brief.settings.session_timeout_ms = 45'000;
    brief.settings.assignment_interval_ms = 0;
    api::ConsumerHeartbeat full = brief;
    full.topics = {{"t"}};
    full.rebalance_timeout_ms = 300'000;
    full.owned = joined.assignment;
    state::command::ConsumerGroupHeartbeat second;
    second.group_id = "g";
    second.member_id = "new";
    second.topics = {{topic}};
    second.session_timeout_ms = second.rebalance_timeout_ms = 300'000;
    second.members_max = 2;
    EXPECT_EQ(get(node("a"), a_->proposer().propose(make_proposal(second), soon("a")))->refusal,
              api::Refusal::none);
    // As clients do, it says everything again after an error, and only then.
    api::ConsumerHeartbeatAnswer answer;
    for (bool stalls : {true, true, false}) {
      broker_.log.hold = stalls;
      if (!stalls) world_.run_for(1s);
      answer = get(node("a"), a_->consumer_groups().heartbeat(answer.ok() ? brief : full,
                                                              node("a").loop().now() + 25s));
      if (answer.assignment) full.owned = answer.assignment;
    }
    return answer.ok() ? full.owned->size() : 0;
  }

  testing::SteeredBroker& broker_ = steered("a");
  EngineNode& a_ = broker_.engine;
  bool& outage_ = broker_.log.creates_unclear;
  api::PartitionRef at_{create_topic("a", a_, "t", 6), PartitionIndex(0)};
};

TEST_F(GroupOutageTest, nobody_waits_for_an_id_that_no_client_was_told) {
  api::JoinRequest first = join_as("untold");
  first.require_known_member = true;
  outage_ = true;
  ASSERT_TRUE(join("a", a_, first).failure.has_value());
  outage_ = false;
  expect_alone_within(3s, join_as("new"));
}

TEST_F(GroupOutageTest, a_failed_join_of_an_old_version_leaves_no_member) {
  outage_ = true;
  ASSERT_TRUE(join("a", a_, join_as("untold")).failure.has_value());
  outage_ = false;
  expect_alone_within(3s, join_as("new"));
}

TEST_F(GroupOutageTest, a_join_whose_client_hung_up_leaves_no_member) {
  bool hung_up = false;
  outage_ = true;
  join_later("a", a_, join_as("untold"), &hung_up);
  world_.run_for(10s);
  hung_up = true;
  outage_ = false;
  expect_alone_within(3s, join_as("new"));
}

TEST_F(GroupOutageTest, a_commit_that_lands_late_does_not_revive_its_member) {
  form_group();
  outage_ = true;
  ASSERT_FALSE(commit("a", a_, {"", "old", std::nullopt, 1}, at_, 1).ok());
  world_.run_for(65s);
  outage_ = false;
  expect_alone_within(5s, join_as("new"));
}

TEST_F(GroupOutageTest, commits_give_way_to_the_heartbeats_behind_them) {
  join_and_sync("a", a_, "m1");
  outage_ = true;
  for (int i = 0; i < 10; ++i) {
    const MonoTime begun = world_.now();
    ASSERT_FALSE(commit("a", a_, {"", "m1", std::nullopt, 1}, at_, i).ok());
    EXPECT_LT(world_.now() - begun, i < 2 ? 5s : 1s);
  }
  outage_ = false;
  world_.run_for(2s);
  EXPECT_TRUE(commit("a", a_, {"", "m1", std::nullopt, 1}, at_, 10).ok());
}

TEST_F(GroupOutageTest, a_silent_member_that_holds_nobody_up_may_come_back) {
  form_group();
  outage_ = true;
  ASSERT_FALSE(commit("a", a_, {"", "old", std::nullopt, 1}, at_, 1).ok());
  world_.run_for(65s);
  outage_ = false;
  world_.run_for(20s);
  EXPECT_EQ(beat("a", a_, "old", 1), api::Refusal::none);
}

TEST_F(GroupOutageTest, a_member_whose_vouchers_could_not_be_written_stays) {
  testing::SteeredBroker& b = steered("b");
  form_group();
  for (int second = 0; second < 100; ++second) {
    b.log.creates_unclear = second >= 10 && second < 80;
    outage_ = second >= 10 && second < 82;
    world_.run_for(1s);
    EXPECT_EQ(beat("a", a_, "old", 1), api::Refusal::none) << second;
  }
}

TEST_F(GroupOutageTest, a_member_stays_if_its_broker_can_write_much_later_than_a_peer) {
  testing::SteeredBroker& b = steered("b");
  form_group();
  for (int second = 0; second < 130; ++second) {
    b.log.creates_unclear = second >= 10 && second < 80;
    outage_ = second >= 10 && second < 110;
    world_.run_for(1s);
    EXPECT_EQ(beat("a", a_, "old", 1), api::Refusal::none) << second;
  }
}

TEST_F(GroupOutageTest, a_consumer_whose_id_no_client_was_told_gets_no_partitions) {
  outage_ = true;
  ASSERT_TRUE(consumer_beat("untold", 0).failure.has_value());
  outage_ = false;
  EXPECT_EQ(partitions_of_newcomer(), 6u);
}

TEST_F(GroupOutageTest, a_consumer_that_went_in_the_outage_does_not_keep_its_partitions) {
  const std::int32_t epoch = consumer_beat("old", 0).epoch;
  outage_ = true;
  ASSERT_FALSE(commit("a", a_, {"", "old", std::nullopt, epoch}, at_, 1).ok());
  world_.run_for(65s);
  outage_ = false;
  EXPECT_EQ(partitions_of_newcomer(), 6u);
}

TEST_F(GroupOutageTest, a_consumer_is_told_what_a_late_assignment_takes_from_it) {
  EXPECT_EQ(partitions_after_late_assignment("t"), 3u);
}

TEST_F(GroupOutageTest, a_consumer_is_not_fenced_for_the_epoch_of_a_late_assignment) {
  EXPECT_EQ(partitions_after_late_assignment("other"), 6u);
}

TEST_F(GroupOutageTest, joins_that_a_full_disk_refused_do_not_hold_up_a_deletion) {
  testing::SteeredBroker& b = steered("b");
  const TopicId topic = create_topic("b", b.engine, "u");
  world_.run_for(1s);
  b.log.local = true;
  b.log.bytes_max = 0;
  for (std::size_t i = 0; i < 40; ++i)
    ASSERT_TRUE(join("b", b.engine, join_as(testing::noise(64 + i))).failure);
  b.log.bytes_max = 1'000;
  EXPECT_TRUE(get(node("b"), b->delete_topics({topic}, soon("b"))).front().ok());
}

}  // namespace
}  // namespace weir::engine
