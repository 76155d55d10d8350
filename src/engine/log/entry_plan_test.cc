#include "engine/log/entry_plan.h"

#include <gtest/gtest.h>

#include "engine/limits.h"
#include "state/commands/advance_horizon.h"

namespace weir::engine {
namespace {

constexpr std::uint16_t kHorizon = state::command::AdvanceHorizon::kType;

struct Shape {
  std::uint8_t owner = 0;
  std::uint64_t first = 2;
  std::size_t inline_bytes = 0;
  std::uint16_t type = 999;
  std::size_t commands = 1;
};

Offer offer_of(const Shape& shape) {
  std::array<std::byte, 16> id{};
  id.fill(std::byte{shape.owner});
  Offer offer{{.incarnation = Incarnation::from_bytes(id), .first = CommandCounter(shape.first)},
              SharedBytes(Buffer::make(shape.inline_bytes))};
  offer.group.commands.assign(shape.commands, {shape.type, SharedBytes::copy_of(as_bytes("x"))});
  return offer;
}

EntryPlan plan(std::initializer_list<Shape> shapes) {
  std::vector<Offer> offers;
  for (const Shape& shape : shapes) offers.push_back(offer_of(shape));
  return plan_entry(std::move(offers));
}

std::vector<int> owners(const EntryPlan& plan) {
  std::vector<int> found;
  found.reserve(plan.groups.size());
  for (const state::CommandGroup& group : plan.groups)
    found.push_back(std::to_integer<int>(group.incarnation.view().front()));
  return found;
}

TEST(EntryPlanTest, each_group_gets_its_share_of_the_inline_records) {
  const EntryPlan made = plan({{1, 2, 10}, {2, 2, 0}, {1, 3, 7}});
  ASSERT_EQ(owners(made), (std::vector{1, 2, 1}));
  EXPECT_EQ(made.groups[0].inline_bytes, 10u);
  EXPECT_EQ(made.groups[1].inline_bytes, 0u);
  EXPECT_EQ(made.groups[2].inline_bytes, 7u);
  EXPECT_EQ(made.inline_data.size(), 17u);
}

TEST(EntryPlanTest, what_does_not_fit_keeps_its_owner_out_and_lets_others_pass) {
  const std::size_t large = kCommandBytesMax / 2 + 1;
  EXPECT_EQ(owners(plan({{1, 2, large}, {2, 2, large}, {2, 3, 1}, {3, 2, 1}})),
            (std::vector{1, 3}));
}

TEST(EntryPlanTest, the_first_offer_is_taken_even_if_it_fills_the_entry) {
  EXPECT_EQ(owners(plan({{.owner = 1, .commands = kEntryCommandsMax}, {2}})), (std::vector{1}));
}

TEST(EntryPlanTest, one_rise_of_the_horizon_stands_behind_all_other_commands) {
  EXPECT_EQ(owners(plan({{1}, {1, 3, 0, kHorizon}, {2, 2, 0, kHorizon}, {3}, {1, 4}})),
            (std::vector{1, 3, 1}));
  EXPECT_EQ(plan({{1, 2, 0, kHorizon}, {3}}).groups.back().commands.front().type, kHorizon);
}

}  // namespace
}  // namespace weir::engine
