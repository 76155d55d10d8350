// Snapshots that are larger than an object may be.
#include <gtest/gtest.h>

#include "engine/log/snapshot_objects.h"
#include "engine/maintenance/inventory.h"
#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

using SnapshotObjectsTest = testing::MaintenanceFixture;

TEST_F(SnapshotObjectsTest, a_snapshot_of_any_size_comes_back_whole_or_not_at_all) {
  constexpr std::size_t kPart = 5;
  const std::string letters = "abcdefghijklmnop";
  for (std::size_t size = 4; size <= letters.size(); ++size) {
    const std::string name = snapshot_name(Position(size), Incarnation(), 1);
    const SharedBytes whole = SharedBytes::copy_of(as_bytes(letters));
    BytesChain bytes(whole.slice(0, 3));
    bytes.append(whole.slice(3, size - 3));
    ASSERT_TRUE(get(node("observer"), put_snapshot(store_, name, bytes, kPart)).has_value());
    const auto stored = objects(name);
    EXPECT_EQ(stored.size(), size / kPart + 1);
    for (const auto& [object, length] : stored)
      EXPECT_EQ(identify(object).kind,
                object == name ? ObjectKind::snapshot : ObjectKind::snapshot_part);
    const SharedBytes back =
        get(node("observer"), get_snapshot_parts(store_, name, kPart)).value().flatten();
    EXPECT_EQ(as_text(back.view()), letters.substr(0, size));

    ASSERT_TRUE(get(node("observer"), store_.remove({stored.rbegin()->first})).has_value());
    EXPECT_FALSE(get(node("observer"), get_snapshot_parts(store_, name, kPart)).has_value());
  }
}

TEST_F(SnapshotObjectsTest, a_large_read_names_its_size_so_that_it_is_given_time_for_that) {
  constexpr std::size_t kBytes = objstore::kAttemptGetBytesAssumed + 1;
  const std::string name = snapshot_name(Position(1), Incarnation(), 1);
  put(name, std::string(kBytes, 'x'));
  std::uint64_t named = 0;
  script_.before = [&](objstore::Request& request) {
    named += request.length;
    return 0ms;
  };
  testing::WatchedStore store(store_, node("observer").loop(), script_);
  EXPECT_EQ(get(node("observer"), get_snapshot(store, name)).value().size(), kBytes);
  EXPECT_EQ(named, kBytes);
}

}  // namespace
}  // namespace weir::engine
