#include "state/groups/offset_room.h"

#include <gtest/gtest.h>

#include "state/limits.h"

namespace weir::state {
namespace {

TEST(OffsetRoom, metadata_cannot_grow_beyond_its_total_from_level_2_on) {
  OffsetDemand demand{.metadata_bytes_total = kOffsetMetadataTotalMax, .metadata_bytes = 10};
  EXPECT_FALSE(offset_fits(demand, FeatureLevel(1)));
  demand.metadata_bytes_before = 9;
  EXPECT_TRUE(offset_fits(demand, FeatureLevel(1)));
  EXPECT_FALSE(offset_fits(demand, FeatureLevel(2)));
  demand.metadata_bytes_before = 10;
  EXPECT_TRUE(offset_fits(demand, FeatureLevel(2)));
}

TEST(OffsetRoom, long_group_ids_get_fewer_offsets_from_level_2_on) {
  OffsetDemand demand{.offsets = 200'000, .group_id_bytes = 4'096};
  EXPECT_TRUE(offset_fits(demand, FeatureLevel(1)));
  EXPECT_FALSE(offset_fits(demand, FeatureLevel(2)));
  demand.metadata_bytes_before = 0;
  EXPECT_TRUE(offset_fits(demand, FeatureLevel(2)));
  EXPECT_TRUE(
      offset_fits({.offsets = kGroupOffsetsMax - 1, .group_id_bytes = 50}, FeatureLevel(2)));
  EXPECT_FALSE(offset_fits({.offsets = kGroupOffsetsMax, .group_id_bytes = 50}, FeatureLevel(2)));
}

}  // namespace
}  // namespace weir::state
