// The loader refuses nothing that the fold accepts, and a loaded state folds on like any other.
#include <gtest/gtest.h>

#include <numeric>
#include <random>

#include "state/commands/consumer_group_heartbeat.h"
#include "state/commands/downgrade_consumer_group.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/consumer_groups/embedded.h"
#include "state/testing/group_rig.h"
#include "state/testing/random_log.h"
#include "state/testing/random_migrations.h"
#include "state/testing/span_commands.h"

namespace weir::state {
namespace {

using testing::Cluster;
using testing::GroupRig;
using testing::kLevel;
using testing::plain_span;
using testing::RandomLog;
using testing::rewrite_of;
using testing::through_snapshot;

void expect_it_loads(State& state) {
  Result<State> loaded = through_snapshot(state);
  ASSERT_TRUE(loaded.has_value()) << describe(loaded.error());
  EXPECT_EQ(loaded->digest(), state.digest());
  EXPECT_EQ(loaded->groups().bytes(), state.groups().bytes());
}

TEST(Loader, whatever_the_fold_accepts_loads_with_the_same_digest) {
  const std::uint64_t first_seed = std::random_device()();
  const testing::LevelRange levels[] = {{kLevel, kLevel}, {kLevel, kLevel2}, {kLevel2, kLevel2}};
  for (std::uint64_t seed = first_seed; seed < first_seed + 18 && !HasFailure(); ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    RandomLog log(seed, levels[seed % 3]);
    State state;
    State restarting;
    for (int i = 0; i < 400 && !HasFailure(); ++i) {
      const EntryView entry = decode_entry(log.next(state)).value();
      EXPECT_EQ(state.apply(entry).outcomes, restarting.apply(entry).outcomes) << i;
      EXPECT_EQ(state.digest(), restarting.digest()) << i;
      if (i % 10 != 0) continue;
      ASSERT_NO_FATAL_FAILURE(expect_it_loads(state));
      restarting = through_snapshot(restarting).value();
    }
  }
}

TEST(Loader, takes_a_rewritten_span_that_is_younger_than_its_batch_header_said) {
  for (FeatureLevel level : {kLevel, kLevel2}) {
    Cluster cluster(level);
    const NewSpan span = plain_span(cluster.add_topic("t", 1), 0, 3);
    cluster.append({span});
    command::ReplaceSpans command = rewrite_of(cluster.state(), span.at);
    command.runs[0].spans[0].max_timestamp_ms += 9;
    ASSERT_EQ(cluster.propose(command).items.at(0).refusal, api::Refusal::none);
    EXPECT_EQ(cluster.state().partition(span.at)->max_timestamp_ms - span.max_timestamp_ms,
              level == kLevel2 ? 9 : 0);
    expect_it_loads(cluster.state());
  }
}

/// The first of `members` leads, and gives the same assignment to all.
void assign_to_all(GroupRig& rig, const std::vector<std::string>& members,
                   const SharedBytes& assignment) {
  rig.cluster.add_topic("t", 1);
  command::SyncGroup sync{.group_id = rig.id, .member_id = members[0]};
  for (const std::string& member : members) {
    command::JoinGroup join = rig.join_command(member, std::string(testing::kReadsT));
    join.initial_delay_ms = 1;
    rig.cluster.propose(join);
    sync.assignments.push_back({member, assignment});
  }
  rig.end_phase();
  sync.generation = rig.group()->generation;
  ASSERT_EQ(rig.cluster.propose(sync).refusal, api::Refusal::none);
}

void upgrade(GroupRig& rig) {
  command::ConsumerGroupHeartbeat join{.group_id = rig.id, .member_id = "new"};
  join.session_timeout_ms = 10'000;
  join.members_max = 10;
  join.may_upgrade = true;
  ASSERT_EQ(rig.cluster.propose(join).refusal, api::Refusal::none);
}

TEST(Loader, takes_an_assignment_that_a_downgrade_made_longer_than_clients_may_send) {
  GroupRig rig;
  // Long names, so that few partitions fill it.
  NamedPartitions named;
  for (int i = 10'000; i < 26'000; ++i) {
    named.push_back({std::to_string(i) + std::string(244, 'n'), {0}});
    rig.cluster.add_topic(named.back().first, 1);
  }
  std::vector<std::int32_t>& rest = named.back().second;
  rest.resize(2 + (kMemberBytesMax - encode_assignment(0, named).size()) / 4);
  std::iota(rest.begin(), rest.end(), 0);
  const SharedBytes whole = encode_assignment(0, named);
  assign_to_all(rig, {"a"}, whole.slice(0, whole.size() - 4));  // without the user data
  upgrade(rig);
  rig.leave("new");
  rig.cluster.propose(command::DowngradeConsumerGroup{
      .group_id = rig.id, .group_epoch = rig.group().consumer()->epoch()});
  ASSERT_GT((*rig.member("a"))->assignment.size(), kMemberBytesMax);
  expect_it_loads(rig.cluster.state());
}

TEST(Loader, a_loaded_state_upgrades_a_group_with_a_shared_partition_like_the_others) {
  GroupRig rig;
  rig.cluster = Cluster(kLevel2);
  assign_to_all(rig, {"a", "b", "c"}, encode_assignment(0, {{"t", {0}}}));
  rig.leave("a");
  State loaded = through_snapshot(rig.cluster.state()).value();
  upgrade(rig);
  loaded.apply(decode_entry(rig.cluster.entries().back()).value());
  EXPECT_EQ(loaded.digest(), rig.state().digest());
}

}  // namespace
}  // namespace weir::state
