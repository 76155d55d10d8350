// How long the state remembers an aborted transaction.
#include <gtest/gtest.h>

#include "state/commands/advance_start.h"
#include "state/testing/span_commands.h"
#include "state/testing/transaction_rig.h"

namespace weir::state {
namespace {

/// Partition 0 holds two aborted transactions, at 0 to 2 and at 3 to 4, and a committed one.
class AbortedRangesTest : public ::testing::Test, public testing::TransactionRig {
 protected:
  AbortedRangesTest() {
    write(init(), 0);
    write(id().current, 0, 1);
    write(pair_in(end(id().current, false)), 0);
    write(pair_in(end(id().current, false)), 0);
    end(id().current, true);
  }
  void TearDown() override { EXPECT_TRUE(loads_alike()); }

  std::vector<std::int64_t> markers() {
    std::vector<std::int64_t> found;
    state().visit_aborted(at(0), Offset(0), [&](const AbortedRange& range) {
      found.push_back(range.marker.value);
      return true;
    });
    return found;
  }
  void rewrite(std::int64_t base, std::int64_t end, bool without_aborted,
               std::int64_t compacted_to = -1) {
    auto command = testing::rewrite_of(state(), at(0));
    const Hash128 seen = state().spans_digest(at(0), Offset(base), Offset(end)).value();
    auto& run = command.runs.front();
    run.base_offset = base;
    run.end_offset = end;
    run.old_digest_low = static_cast<std::int64_t>(seen.low);
    run.old_digest_high = static_cast<std::int64_t>(seen.high);
    run.spans.front().offsets = end - base;
    run.without_aborted = without_aborted;
    run.compacted_to = compacted_to;
    ASSERT_EQ(cluster.propose(command).items.at(0).refusal, api::Refusal::none);
  }
  void advance_start(std::int64_t start) {
    command::AdvanceStart command;
    command.partitions.push_back({.topic_id = topic, .start_offset = start});
    cluster.propose(command);
  }
};

TEST_F(AbortedRangesTest, are_found_by_producer_and_offset) {
  const ProducerId producer = id().current.id;
  EXPECT_EQ(state().aborted_at(at(0), producer, Offset(1)),
            (AbortedRange{producer, Offset(0), Offset(2)}));
  EXPECT_EQ(state().aborted_at(at(0), producer, Offset(3)),
            (AbortedRange{producer, Offset(3), Offset(4)}));
  EXPECT_FALSE(state().aborted_at(at(0), producer, Offset(5)));
  EXPECT_FALSE(state().aborted_at(at(0), ProducerId(-1), Offset(1)));
  EXPECT_FALSE(state().has_aborted(at(1)));
}

TEST_F(AbortedRangesTest, a_merge_ends_only_those_wholly_inside_its_run) {
  rewrite(1, 7, true);
  EXPECT_EQ(markers(), std::vector<std::int64_t>{2});
}

TEST_F(AbortedRangesTest, a_run_that_stops_before_the_marker_or_copies_all_ends_none) {
  rewrite(0, 2, true);
  rewrite(0, 7, false);
  EXPECT_EQ(markers(), (std::vector<std::int64_t>{2, 4}));
}

TEST_F(AbortedRangesTest, compaction_ends_those_whose_marker_it_has_passed) {
  rewrite(0, 4, false, 4);
  EXPECT_EQ(markers(), std::vector<std::int64_t>{4});
}

TEST_F(AbortedRangesTest, the_start_ends_those_whose_marker_it_has_passed) {
  advance_start(4);
  EXPECT_EQ(markers(), std::vector<std::int64_t>{4});
  advance_start(5);
  EXPECT_TRUE(markers().empty());
}

TEST_F(AbortedRangesTest, the_last_stable_offset_is_never_below_the_start) {
  write(id().current, 0);
  advance_start(8);
  EXPECT_EQ(info(0).last_stable, Offset(8));
  EXPECT_EQ(end(id().current, false).refusal, api::Refusal::none);
  EXPECT_EQ(info(0).last_stable, Offset(9));
}

}  // namespace
}  // namespace weir::state
