// What a broker believes of a log that seems empty, never rests, or is truncated beyond it.
#include <gtest/gtest.h>

#include "commitlog/object_log.h"
#include "engine/testing/consumer_groups_fixture.h"
#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::EngineNode;
using testing::quick_options;
using testing::SteeredBroker;

class FollowerTest : public testing::SteeredCluster {};

TEST_F(FollowerTest, a_store_that_shows_nothing_is_neither_believed_nor_given_up) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a.log.shows_nothing = true;
  world_.run_for(30s);
  EXPECT_EQ(a->halt_reason(), "");
  EXPECT_FALSE(a->ready());
  EXPECT_FALSE(get(node("a"), a->barrier(soon("a"))).has_value());
  EXPECT_FALSE(writes(a, at));
  a.log.shows_nothing = false;
  world_.run_for(3s);
  EXPECT_TRUE(a->ready()) << a->commit_trouble();
  EXPECT_TRUE(writes(a, at));
}

TEST_F(FollowerTest, a_cluster_that_is_founded_while_a_broker_starts_is_no_lost_log) {
  SteeredBroker& late = make(quick_options("b"));
  late.store.data_takes = 2s;
  std::optional<Result<void>> started;
  begin(late, late->start(soon("b")), started);
  world_.run_for(100ms);
  Options options = quick_options("a");
  options.inline_bytes = 0;
  SteeredBroker& founder = steered(options);
  ASSERT_TRUE(writes(founder, topic(founder)));
  world_.run_for(5s);
  ASSERT_TRUE(started);
  EXPECT_TRUE(started->has_value()) << started->error().message;
}

TEST_F(FollowerTest, a_broker_that_writes_without_a_pause_still_proves_barriers) {
  SteeredBroker& a = steered(quick_options("a"));
  api::PartitionRef at = topic(a);
  a.log.create_takes = 20ms;
  a.log.read_takes = 50ms;
  std::optional<Result<void>> proved;
  for (int i = 0; i < 100; ++i) {
    if (i == 10) begin(a, a->barrier(soon("a")), proved);
    send(a, at, "x");
    world_.run_for(5ms);
  }
  EXPECT_TRUE(proved && proved->has_value());
}

TEST_F(FollowerTest, a_peer_with_a_shorter_grace_does_not_fork_the_log) {
  rt::SeededRandom random(1);
  commitlog::ObjectLog log(store_, random);
  auto broker = [&](const std::string& host, Duration grace) -> SteeredBroker& {
    Options options = quick_options(host);
    options.inline_bytes = 0;
    options.maintenance.log_grace = grace;
    options.maintenance.truncate_entries_min = 10;
    options.tail_check = 1h;
    rt::sim::SimNode& made = world_.start_node({.host = host});
    auto& it = made.make<SteeredBroker>(made, testing::SharedStores{store_, log}, options);
    EXPECT_TRUE(get(made, it->start(soon(host))).has_value());
    return it;
  };
  SteeredBroker& a = broker("a", 1h);
  SteeredBroker& b = broker("b", kLogGraceMin);
  api::PartitionRef at = topic(a);
  world_.run_for(1s);
  node("a").pause();
  for (int i = 0; i < 400; ++i) {
    ASSERT_TRUE(writes(b, at));
    world_.run_for(1s);
  }
  ASSERT_FALSE(get(node("b"), log.read(a->follower().next())).value()) << "it was not removed";
  node("a").resume();
  world_.run_for(5s);
  EXPECT_EQ(produce("a", a.engine, testing::batch_of(at, {"x"})).base_offset, Offset(400));
  node("a").kill();
  node("b").kill();
}

TEST_F(FollowerTest, a_win_of_a_position_that_is_folded_already_proves_no_tail) {
  Options options = quick_options("a");
  options.maintenance.enabled = false;
  options.maintenance.log_grace = 20s;
  options.session_timeout = options.poll_alone = 1h;
  SteeredBroker& a = steered(options);
  api::PartitionRef at = topic(a);
  world_.run_for(9s);
  a.log.on_create = [&](const BytesChain& entry) {
    EXPECT_TRUE(a->follower().offer(a->follower().next(), entry.flatten()).has_value());
  };
  ASSERT_TRUE(writes(a, at));
  world_.run_for(2s);
  const std::uint64_t before = a->follower().proof().floor_reads();
  ASSERT_TRUE(get(node("a"), a->barrier(soon("a"))).has_value());
  EXPECT_EQ(a->follower().proof().floor_reads(), before + 1);
}

TEST_F(FollowerTest, a_replay_keeps_what_it_read_when_its_first_entry_is_folded_meanwhile) {
  Options options = quick_options("a");
  options.maintenance.log_grace_trusted = 0s;
  options.session_timeout = options.poll_alone = options.poll_quiet = 1h;
  SteeredBroker& a = steered(options);
  SteeredBroker& b = steered(quick_options("b"));
  const api::PartitionRef at = topic(b);
  for (int i = 0; i < 10; ++i) ASSERT_TRUE(writes(b, at));
  const Position first = a->follower().next();
  ASSERT_LT(first.value + 10, b->follower().next().value);
  const SharedBytes entry = get(node("a"), log_.read(first)).value().value();
  a.log.one_by_one = true;
  a.log.floor_takes = 100ms;
  std::optional<Result<void>> replayed;
  begin(a, a->follower().replay(), replayed);
  world_.run_for(50ms);
  ASSERT_TRUE(a->follower().offer(first, entry));
  world_.run_for(70ms);
  EXPECT_EQ(a->folded(), b->folded());
  ASSERT_TRUE(world_.run_while([&] { return !replayed; }, 1s));
}

class ReloadTest : public testing::ConsumerGroupsFixture {};

TEST_F(ReloadTest, a_consumer_group_learns_of_topics_that_only_a_snapshot_shows) {
  EngineNode& a = start("a");
  EngineNode& b = start("b");
  Member one{.id = "one"};
  converge("a", a, {&one});
  node("a").pause();
  create_topic("b", b, "t", 2);
  const Position floor = b->follower().next();
  create_topic("b", b, "other");
  ASSERT_TRUE(get(node("b"), b->snapshotter().write()).has_value());
  ASSERT_TRUE(get(node("b"), log_.raise_floor(floor)).has_value());
  node("a").resume();
  ASSERT_TRUE(get(node("a"), a->barrier(soon("a"))).has_value());
  converge("a", a, {&one});
  EXPECT_EQ(one.owned.size(), 2u);
}

}  // namespace
}  // namespace weir::engine
