// Yesterday's log beside today's data.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class RestoredLogTest : public testing::MaintenanceFixture {
 protected:
  using Copy = std::map<std::string, std::string>;

  Copy copy_log() {
    Copy copy;
    for (const auto& [name, bytes] : objects("log/")) copy[name] = text_of(name);
    return copy;
  }
  void restore_log(const Copy& copy) {
    node("a").kill();
    for (const auto& [name, bytes] : objects("log/"))
      EXPECT_TRUE(get(node("observer"), store_.remove({name})).has_value());
    for (const auto& [name, text] : copy) put(name, text);
  }
};

TEST_F(RestoredLogTest, an_older_log_deletes_nothing_so_the_newer_one_can_be_put_back) {
  options_.inline_bytes = 0;
  rules().orphans_interval = 10s;
  rules().merge_interval = 24h;
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {}, 5);
  const Copy older = copy_log();
  write(at, {}, 20);
  const Copy newer = copy_log();
  const auto segments = objects("data/");

  restore_log(older);
  begin();
  ASSERT_EQ(read(at).size(), 5u);
  world_.run_for(15s);
  // This log grows past the other's end, and loses its interest in the segments that both know.
  write(at, {}, 40);
  delete_topic(at);
  begin();
  world_.run_for(5min);
  const auto left = objects("data/");
  EXPECT_TRUE(std::ranges::includes(left, segments));

  restore_log(newer);
  begin();
  EXPECT_EQ(read(at).size(), 25u);
}

}  // namespace
}  // namespace weir::engine
