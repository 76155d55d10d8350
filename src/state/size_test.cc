// Ten times the segments, producers, partitions and groups cost no more for each of them.
//
// Only ratios are judged, of the thread's processor time and the best of several runs, so the speed
// and the load of the machine do not matter. Work that grows with the square would give 10.
#include <gtest/gtest.h>

#include <malloc.h>
#include <algorithm>
#include <cstdio>
#include <ctime>
#include <map>

#include "state/commands/advance_horizon.h"
#include "state/commands/delete_groups.h"
#include "state/commands/delete_topics.h"
#include "state/commands/expire_producers.h"
#include "state/commands/forget_segments.h"
#include "state/snapshot/snapshot.h"
#include "state/testing/group_rig.h"
#include "state/testing/span_commands.h"

namespace weir::state {
namespace {

using testing::Cluster;
using testing::GroupRig;
using testing::in_segment;
using testing::run_of;
using testing::run_span;

constexpr std::int32_t kUsual = 5'000;
constexpr std::int32_t kPartitionsPerTopic = 10;
/// The smaller state fits caches of the processor that the larger one does not.
constexpr double kTimeRatioMax = 4;
/// Indexes grow by doubling.
constexpr double kBytesRatioMax = 1.2;

/// Maps each measurement to its cost for one segment, producer, partition and group together.
using Costs = std::map<std::string, double>;

double processor_ns() {
  timespec now{};
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);  // LINT(clock): real cost is what is measured
  return static_cast<double>(now.tv_sec) * 1e9 + static_cast<double>(now.tv_nsec);
}

/// Constant where a sanitizer has replaced the allocator.
double allocated_bytes() {
  const struct mallinfo2 info = mallinfo2();
  return static_cast<double>(info.uordblks + info.hblkhd);
}

void grow(GroupRig& rig, std::int32_t count) {
  TopicId topic;
  for (std::int32_t i = 0; i < count; ++i) {
    rig.id = std::to_string(i);
    const std::int32_t partition = i % kPartitionsPerTopic;
    if (partition == 0) topic = rig.cluster.add_topic(rig.id, kPartitionsPerTopic);
    rig.cluster.propose(in_segment(rig.state(), {run_span(topic, partition, 1, run_of(i, 0, 0))}));
    rig.commit("", -1, topic, 1);
    rig.join_new("member");
  }
}

void shrink(GroupRig& rig, std::int32_t count) {
  Cluster& cluster = rig.cluster;
  cluster.propose(
      command::AdvanceHorizon{.horizon = narrow<std::int64_t>(cluster.log().next().value)});
  for (std::int32_t i = 0; i < count; ++i) {
    rig.id = std::to_string(i);
    command::ExpireProducers expire;
    rig.state().visit_idle_producers([&](ProducerId id, Position last) {
      expire.producers.push_back({id.value, narrow<std::int64_t>(last.value)});
      return false;
    });
    cluster.propose(expire);
    if (i % kPartitionsPerTopic == 0)
      cluster.propose(command::DeleteTopics{.topic_ids = {testing::topic_id(rig.id)}});
    const ObjectRef gone = rig.state().awaiting_deletion(0, 1).at(0).object;
    cluster.propose(
        command::ForgetSegments{.segments = {{narrow<std::int64_t>(gone.born.value),
                                              Uuid::from_bytes(gone.writer.view()), 0}}});
    rig.leave("member");
    cluster.propose(command::DeleteGroups{.group_ids = {rig.id}});
  }
}

void expect_counts(const State& state, std::int32_t count) {
  const StateCounts has = state.counts();
  for (std::size_t one : {has.segments, has.producers, has.partitions, has.groups,
                          has.group_members, has.group_offsets})
    EXPECT_EQ(one, narrow<std::size_t>(count));
}

void measure(std::int32_t count, Costs& best) {
  auto note = [&](const std::string& what, double total) {
    double& least = best.try_emplace(what, total / count).first->second;
    least = std::min(least, total / count);
  };
  auto timed = [&](const std::string& what, const auto& work) {
    const double begin = processor_ns();
    work();
    note("ns to " + what, processor_ns() - begin);
  };
  GroupRig rig;
  rig.cluster = Cluster(kLevel2);
  State& state = rig.cluster.state();
  timed("fold", [&] { grow(rig, count); });
  SharedBytes snapshot;
  timed("snapshot", [&] {
    SnapshotWriter writer(state);
    while (!writer.step(1'000)) {
    }
    snapshot = writer.finish().flatten();
  });
  note("bytes of snapshot", static_cast<double>(snapshot.size()));
  const double with_state = allocated_bytes();
  state = State();
  const double without = allocated_bytes();
  note("bytes folded", with_state - without);
  timed("load", [&] { state = load_snapshot(snapshot).value(); });
  note("bytes loaded", allocated_bytes() - without);
  expect_counts(state, count);
  timed("remove", [&] { shrink(rig, count); });
  expect_counts(state, 0);
}

TEST(Size, time_and_memory_per_item_do_not_grow_at_ten_times_the_items) {
  Costs usual;
  Costs tenfold;
  auto within = [&](const Costs::value_type& cost) {
    return cost.second <=
           usual.at(cost.first) * (cost.first.starts_with("ns") ? kTimeRatioMax : kBytesRatioMax);
  };
  measure(kUsual, usual);
  for (int run = 0; run < 4; ++run) {
    measure(10 * kUsual, tenfold);
    if (std::ranges::all_of(tenfold, within)) break;
  }
  for (const auto& cost : tenfold) {
    std::printf("%s: %.0f, then %.0f\n", cost.first.c_str(), usual.at(cost.first), cost.second);
    EXPECT_TRUE(within(cost)) << cost.first;
  }
}

}  // namespace
}  // namespace weir::state
