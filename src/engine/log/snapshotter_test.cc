// What the log says of a snapshot is what the store holds.
#include <gtest/gtest.h>

#include "engine/log/snapshot_objects.h"
#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

using SnapshotterTest = testing::MaintenanceFixture;

TEST_F(SnapshotterTest, a_new_registration_during_the_upload_notes_no_object_that_is_not_there) {
  rules().enabled = false;
  begin();
  script_.before = [](objstore::Request& request) {
    return testing::is_upload(request, "snapshot/") ? 3s : 0s;
  };
  a()->snapshotter().request(Snapshotter::Haste::soon);
  world_.run_for(6s);
  ASSERT_TRUE(get(node("a"), a()->expire_broker(a()->node_id(), soon("a"))).ok());
  world_.run_for(10s);
  const auto stored = objects("snapshot/");
  ASSERT_EQ(stored.size(), 1u);
  for (const state::NotedSnapshot& noted : state().noted_snapshots())
    EXPECT_TRUE(stored.contains(snapshot_name(noted.position, noted.writer, noted.counter)));
}

}  // namespace
}  // namespace weir::engine
