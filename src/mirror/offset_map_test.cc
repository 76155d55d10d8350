#include "mirror/offset_map.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "rt/random.h"

namespace weir::mirror {
namespace {

/// Maps these source offsets to 100, 101 and so on.
OffsetMap map_of(const std::vector<std::int64_t>& sources) {
  OffsetMap map;
  std::int64_t target = 100;
  for (const std::int64_t source : sources) map.append({Offset(source), Offset(target++), 1});
  return map;
}

std::vector<std::int64_t> with_gaps(std::size_t count) {
  rt::SeededRandom random(7);
  std::vector<std::int64_t> sources;
  for (std::int64_t next = 5; sources.size() < count; next += random.below(3) == 0 ? 4 : 1)
    sources.push_back(next);
  return sources;
}

Offset by_counting(const std::vector<std::int64_t>& sources, std::int64_t offset) {
  return Offset(100 + (std::ranges::lower_bound(sources, offset) - sources.begin()));
}

TEST(OffsetMap, translates_every_offset_as_counting_the_records_before_it_does) {
  const std::vector<std::int64_t> sources = with_gaps(300);
  const OffsetMap map = map_of(sources);
  for (std::int64_t offset = 0; offset < sources.back() + 5; ++offset)
    EXPECT_EQ(map.translate(Offset(offset)), Translation{by_counting(sources, offset)}) << offset;
}

TEST(OffsetMap, thinning_keeps_pins_exact_and_makes_nothing_too_late) {
  const std::vector<std::int64_t> sources = with_gaps(3000);
  OffsetMap map = map_of(sources);
  const std::vector<mirror::Run> unsettled = map.from(Offset(3000));
  std::vector<Offset> pins;
  for (std::int64_t pin = 500; pin < 520; ++pin) pins.emplace_back(pin);
  for (int i = 0; i < 30; ++i) map.thin(Offset(3000), pins);
  EXPECT_LT(map.runs().size(), 80u);
  EXPECT_EQ(map.from(Offset(3000)), unsettled);
  for (const Offset pin : pins) EXPECT_TRUE(map.translate(pin)->exact) << pin.value;
  for (std::int64_t offset = 0; offset < sources.back() + 5; ++offset) {
    const Translation found = *map.translate(Offset(offset));
    EXPECT_LE(found.offset, by_counting(sources, offset)) << offset;
    EXPECT_TRUE(!found.exact || found.offset == by_counting(sources, offset)) << offset;
  }
}

TEST(OffsetMap, the_inverse_leads_behind_the_last_record_that_was_read) {
  const OffsetMap back = map_of({3, 4, 9}).inverse();
  EXPECT_EQ(back.translate(Offset(100))->offset, Offset(3));
  EXPECT_EQ(back.translate(Offset(102))->offset, Offset(5));
  EXPECT_EQ(back.translate(Offset(103))->offset, Offset(10));
}

TEST(OffsetMap, plans_agree_if_one_is_the_beginning_of_the_other) {
  const OffsetMap map = map_of({1, 2, 3, 7, 8});
  EXPECT_TRUE(map.agrees_with(map_of({1, 2}).runs()));
  EXPECT_TRUE(map.agrees_with(map_of({1, 2, 3, 7, 8, 9, 20}).runs()));
  EXPECT_FALSE(map.agrees_with(map_of({2, 3}).runs()));
  EXPECT_FALSE(map.agrees_with(map_of({1, 2, 7}).runs()));
  EXPECT_FALSE(map.agrees_with(map_of({1, 2, 3, 4}).runs()));
}

}  // namespace
}  // namespace weir::mirror
