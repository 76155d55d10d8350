// Offsets of groups inside transactions.
#include <gtest/gtest.h>

#include "state/commands/delete_groups.h"
#include "state/commands/delete_offsets.h"
#include "state/commands/delete_topics.h"
#include "state/commands/expire_offsets.h"
#include "state/testing/group_rig.h"
#include "state/testing/transaction_rig.h"

namespace weir::state {
namespace {

using api::Refusal;

class PendingOffsetsTest : public ::testing::Test, public testing::TransactionRig {
 protected:
  void TearDown() override { EXPECT_TRUE(loads_alike()); }
  Refusal send(Pair pair, std::int64_t offset, const std::string& group = "g") {
    return cluster.propose(offset_command(pair, offset, group)).refusal;
  }
  Slot group() { return state().groups().find_slot("g"); }
  std::int64_t committed() {
    const GroupOffset* offset = state().committed_offset(group(), at(0));
    return offset == nullptr ? -1 : (*offset)->offset;
  }
  bool unstable() { return state().has_pending_offset(group(), at(0)); }

  Pair pair_ = init();
};

TEST_F(PendingOffsetsTest, are_unstable_until_the_end) {
  send({}, 3);
  send(pair_, 6);
  send(pair_, 7);
  EXPECT_TRUE(id().open && unstable() && loads_alike());
  EXPECT_EQ(committed(), 3);
  const Pair second = pair_in(end(pair_, true));
  EXPECT_EQ(committed(), 7);
  send(second, 9);
  end(second, false);
  EXPECT_EQ(committed(), 7);
  EXPECT_FALSE(unstable());
}

TEST_F(PendingOffsetsTest, a_later_ordinary_commit_stays) {
  send(pair_, 7);
  send({}, 3);
  end(pair_, true);
  EXPECT_EQ(committed(), 3);
}

TEST_F(PendingOffsetsTest, the_later_write_counts_whichever_transaction_commits_first) {
  for (const bool in_order : {true, false}) {
    const auto pair_of = [&](const char* other) {
      name = other;
      return id().current;
    };
    name = "later";
    init();
    send(pair_of("id"), 7);
    send(pair_of("later"), 5);
    end(pair_of(in_order ? "id" : "later"), true);
    EXPECT_EQ(unstable(), in_order);
    end(pair_of(in_order ? "later" : "id"), true);
    EXPECT_EQ(committed(), 5);
  }
}

TEST_F(PendingOffsetsTest, what_was_deleted_stays_deleted) {
  send(pair_, 7);
  send(pair_, 7, "gone");
  cluster.propose(command::DeleteGroups{{"gone"}});
  cluster.propose(command::DeleteOffsets{"g", {{topic, {0}}}});
  end(pair_, true);
  EXPECT_EQ(state().groups().find("gone"), nullptr);
  EXPECT_EQ(committed(), -1);

  send(id().current, 8);
  cluster.propose(command::DeleteTopics{{topic}});
  EXPECT_EQ(end(id().current, true).refusal, Refusal::none);
  EXPECT_EQ(state().counts().group_offsets, 0u);
}

TEST_F(PendingOffsetsTest, keep_their_group) {
  send(pair_, 7);
  command::ExpireOffsets expire;
  expire.groups.push_back({.group_id = "g", .guard = expiry_guard(*state().groups().find("g"))});
  EXPECT_EQ(cluster.propose(expire).items.at(0).refusal, Refusal::guard_mismatch);
  end(pair_, false);
  EXPECT_EQ(cluster.propose(expire).items.at(0), (ItemOutcome{Refusal::none, 1}));
}

TEST_F(PendingOffsetsTest, a_member_is_checked_only_if_it_is_named_and_a_rebalance_is_no_obstacle) {
  testing::GroupRig joins;
  cluster.propose(joins.join_command("m"));
  ASSERT_EQ((*state().groups().find("g"))->phase, GroupPhase::completing);
  auto command = offset_command(pair_, 7);
  command.member_id = "m";
  command.generation = 5;
  EXPECT_EQ(cluster.propose(command).refusal, Refusal::illegal_generation);
  EXPECT_FALSE(id().open);
  command.generation = 1;
  EXPECT_EQ(cluster.propose(command).refusal, Refusal::none);
  EXPECT_EQ(send(pair_, 8), Refusal::none);
  EXPECT_EQ(send({}, 9), Refusal::unknown_member);
}

TEST_F(PendingOffsetsTest, a_zombie_creates_no_group) {
  init();
  EXPECT_EQ(send(pair_, 7), Refusal::invalid_producer_epoch);
  EXPECT_EQ(group(), kNoSlot);
}

TEST_F(PendingOffsetsTest, a_hundred_groups_commit_at_one_position) {
  for (int i = 0; i < 100; ++i) send(pair_, i, "g" + std::to_string(i));
  EXPECT_EQ(state().pending_groups(pair_.id).size(), 100u);
  EXPECT_EQ(state().counts().group_offsets, 0u);
  end(pair_, true);
  EXPECT_EQ(state().counts().group_offsets, 100u);
  EXPECT_EQ(state().counts().pending_offsets, 0u);
}

}  // namespace
}  // namespace weir::state
