#include "engine/log/command_queue.h"

#include <gtest/gtest.h>

#include <random>

#include "engine/limits.h"
#include "state/commands/advance_horizon.h"

namespace weir::engine {
namespace {

struct Sink final : ProposalSink {
  void on_outcome(const state::CommandOutcome&) override {}
  void on_failure(const Error&) override {}
  bool abandoned() const override { return gone; }
  bool gone = false;
};

class CommandQueueTest : public ::testing::Test {
 protected:
  CommandQueueTest() {
    queue_.renumber(Incarnation{}, {});
    queue_.pop_front();
  }
  /// Null if the command was refused.
  std::shared_ptr<Sink> push(std::size_t bytes) {
    auto sink = std::make_shared<Sink>();
    return queue_.push({{.body = Buffer::make(bytes)}, sink}) ? sink : nullptr;
  }
  std::size_t offer() { return queue_.offer().group.commands.size(); }
  CommandQueue queue_;
};

TEST_F(CommandQueueTest, the_fullest_offer_fits_an_entry_and_folds) {
  std::vector<std::uint64_t> words(kCommandBytesMax / 8);
  std::ranges::generate(words, std::mt19937_64(words.size()));
  const SharedBytes noise = SharedBytes::copy_of(std::as_bytes(std::span(words)));
  for (std::size_t i = 0; i < kEntryCommandsMax; ++i) {
    const std::size_t bytes = i + 1 < kEntryCommandsMax ? 200 : noise.size() - i * 200;
    ASSERT_TRUE(queue_.push({{.type = 999, .body = noise.slice(i * 200, bytes)}, nullptr}));
  }
  const state::CommandGroup group = queue_.offer().group;
  ASSERT_EQ(group.commands.size(), kEntryCommandsMax);
  const BytesChain entry = state::encode_entry({.level = state::kLevel2}, {&group, 1}, {});
  EXPECT_LE(entry.size(), commitlog::kEntryBytesMax);
  EXPECT_FALSE(state::decode_entry(entry.flatten()).value().malformed);
}

TEST_F(CommandQueueTest, large_commands_are_bounded_and_leave_room_for_small_ones) {
  EXPECT_FALSE(push(kCommandBytesMax + 1));
  EXPECT_TRUE(push(kCommandBytesMax) && push(kCommandBytesMax));
  EXPECT_FALSE(push(kSmallCommandBytes + 1));
  EXPECT_TRUE(push(kSmallCommandBytes));
  EXPECT_EQ(offer(), 1u);
  queue_.pop_front();
  EXPECT_TRUE(push(kSmallCommandBytes + 1));
}

TEST_F(CommandQueueTest, a_command_keeps_its_number_while_any_create_of_it_may_land) {
  auto first = push(10);
  offer();
  auto second = push(10);
  EXPECT_EQ(offer(), 1u);
  queue_.offer_refused();
  EXPECT_FALSE(queue_.withdraw(*first)) << "the create before had no clear answer";
  EXPECT_TRUE(queue_.withdraw(*second));
  EXPECT_TRUE(queue_.take_largest(CommandQueue::Which::any).empty());
  queue_.position_folded();
  EXPECT_TRUE(queue_.withdraw(*first));
  EXPECT_EQ(queue_.first(), CommandCounter(2));
}

TEST_F(CommandQueueTest, an_abandoned_command_goes_when_its_create_has_lost) {
  auto first = push(10);
  push(20);
  offer();
  first->gone = true;
  EXPECT_EQ(offer(), 2u);
  queue_.position_folded();
  EXPECT_EQ(queue_.pop_front().proposal.body.size(), 20u);
}

TEST_F(CommandQueueTest, commands_offered_in_parts_stay_until_their_position_is_folded) {
  push(10);
  EXPECT_EQ(queue_.offer_after(0).group.commands.size(), 1u);
  auto second = push(20);
  const state::CommandGroup more = queue_.offer_after(1).group;
  EXPECT_EQ(more.first, CommandCounter(3));
  EXPECT_EQ(more.commands.at(0).body.size(), 20u);
  EXPECT_TRUE(queue_.offer_after(2).group.commands.empty());
  EXPECT_FALSE(queue_.withdraw(*second));
  queue_.position_folded();
  EXPECT_TRUE(queue_.withdraw(*second));
}

TEST_F(CommandQueueTest, the_parts_of_an_offer_fit_one_entry_together) {
  push(kCommandBytesMax - 5);
  queue_.offer_after(0);
  auto second = push(10);
  EXPECT_TRUE(queue_.offer_after(1).group.commands.empty());
  EXPECT_TRUE(queue_.withdraw(*second));
}

TEST_F(CommandQueueTest, a_registration_is_never_taken_out) {
  queue_.renumber(Incarnation{}, {{.body = Buffer::make(100)}, nullptr});
  EXPECT_TRUE(queue_.take_largest(CommandQueue::Which::any).empty());
}

TEST_F(CommandQueueTest, an_entry_ends_with_a_new_horizon) {
  ASSERT_TRUE(queue_.push({make_proposal(state::command::AdvanceHorizon{}), nullptr}));
  push(10);
  EXPECT_EQ(offer(), 1u);
}

}  // namespace
}  // namespace weir::engine
