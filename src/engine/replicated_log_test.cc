// A log whose answers may come from a replica that was left behind.
#include <gmock/gmock.h>

#include "engine/store_defaults.h"
#include "engine/testing/steered_cluster.h"

namespace weir::engine {
namespace {

using testing::quick_options;
using testing::SteeredBroker;

class ReplicatedLogTest : public testing::SteeredCluster {
 protected:
  SteeredBroker& unstarted(Options options) {
    SteeredBroker& broker = make(std::move(options));
    broker.log.local = broker.log.replicated = true;
    return broker;
  }
  Result<void> try_start(SteeredBroker& broker) {
    return get(node(broker.host), broker->start(soon(broker.host)));
  }
  SteeredBroker& replicated(Options options) {
    SteeredBroker& broker = unstarted(std::move(options));
    EXPECT_TRUE(try_start(broker));
    return broker;
  }
  bool passes_barrier(SteeredBroker& broker) {
    return get(node(broker.host), broker->barrier(broker->loop().now() + 2s)).has_value();
  }
  std::uint64_t entries_for_barriers(SteeredBroker& broker, std::size_t count) {
    const Position before = broker->follower().next();
    std::vector<std::optional<Result<void>>> proofs(count);
    for (auto& proof : proofs) begin(broker, broker->barrier(soon(broker.host)), proof);
    world_.run_for(100ms);
    for (const auto& proof : proofs) EXPECT_TRUE(proof && *proof);
    return broker->follower().next().value - before.value;
  }
};

TEST_F(ReplicatedLogTest, a_barrier_does_not_pass_on_the_word_of_a_replica_that_is_behind) {
  SteeredBroker& a = replicated(quick_options("a"));
  SteeredBroker& b = replicated(quick_options("b"));
  const api::PartitionRef at = topic(a);
  ASSERT_TRUE(passes_barrier(b));
  b.log.seems_to_end = b->follower().next();
  ASSERT_TRUE(writes(a, at));
  EXPECT_FALSE(passes_barrier(b));
  b.log.seems_to_end.reset();
  ASSERT_TRUE(passes_barrier(b));
  EXPECT_EQ(b->follower().state().partition(at).value().end, Offset(1));
}

TEST_F(ReplicatedLogTest, barriers_share_entries_and_need_none_with_one_replica) {
  SteeredBroker& a = replicated(quick_options("a"));
  EXPECT_EQ(entries_for_barriers(a, 20), 1u);
  a.log.replicated = false;
  EXPECT_EQ(entries_for_barriers(a, 20), 0u);
}

TEST_F(ReplicatedLogTest, a_barrier_does_not_wait_for_the_beat_of_a_bucket) {
  Options options = quick_options("a");
  suit_stores(objstore::StoreKind::s3, objstore::StoreKind::nats, options);
  EXPECT_EQ(entries_for_barriers(replicated(options), 1), 1u);
}

TEST_F(ReplicatedLogTest, a_replica_that_lacks_what_was_folded_halts_nobody) {
  SteeredBroker& a = replicated(quick_options("a"));
  const api::PartitionRef at = topic(a);
  a.log.seems_to_end = Position(1);
  Answer& answer = send(a, at, "x");
  world_.run_for(20s);
  EXPECT_EQ(a->halt_reason(), "");
  EXPECT_THAT(a->commit_trouble(), ::testing::HasSubstr("rolled back"));
  a.log.seems_to_end.reset();
  world_.run_for(5s);
  EXPECT_TRUE(a->ready()) << a->commit_trouble();
  EXPECT_TRUE(acknowledged(answer));
}

TEST_F(ReplicatedLogTest, a_start_at_a_replica_that_is_behind_the_snapshot_can_be_repeated) {
  SteeredBroker& a = replicated(quick_options("a"));
  const api::PartitionRef at = topic(a);
  for (int i = 0; i < 60; ++i) ASSERT_TRUE(writes(a, at));
  world_.run_for(5s);
  ASSERT_FALSE(a->follower().state().noted_snapshots().empty());
  SteeredBroker& b = unstarted(quick_options("b"));
  b.log.seems_to_end = Position(10);
  const Result<void> first = try_start(b);
  ASSERT_FALSE(first);
  EXPECT_EQ(first.error().code, ErrorCode::unavailable);
  b.log.seems_to_end.reset();
  EXPECT_TRUE(try_start(b));
}

TEST_F(ReplicatedLogTest, inline_records_that_a_replica_lacks_are_not_called_lost) {
  SteeredBroker& a = replicated(quick_options("a"));
  const api::PartitionRef at = topic(a);
  ASSERT_TRUE(writes(a, at));
  SteeredBroker& b = replicated(quick_options("b"));
  b.log.shows_nothing = true;
  const api::FetchedPartition fetched = fetch("b", b.engine, at, Offset(0));
  ASSERT_TRUE(fetched.failure);
  EXPECT_THAT(fetched.failure->message, ::testing::HasSubstr("replica"));
}

TEST_F(ReplicatedLogTest, a_create_that_only_the_leader_had_no_room_for_keeps_its_outcome) {
  SteeredBroker& a = replicated(quick_options("a"));
  const api::PartitionRef at = topic(a);
  world_.run_for(1s);
  a.log.bytes_max = 1'000;
  a.log.refused_creates_land = true;
  Answer& large = send(a, at, testing::noise(2'000));
  world_.run_for(1s);
  EXPECT_TRUE(acknowledged(large));
}

}  // namespace
}  // namespace weir::engine
