// When the log and old snapshots go, and when they must stay.
#include <gtest/gtest.h>

#include "base/hash.h"
#include "engine/testing/maintenance_fixture.h"
#include "state/commands/register_broker.h"
#include "state/testing/log_builder.h"

namespace weir::engine {
namespace {

class TruncationTest : public testing::MaintenanceFixture {
 protected:
  void snapshot_often() {
    options_.snapshot_entries = rules().truncate_entries_min = 10;
    options_.snapshot_interval_min = 1s;
  }
  void write_rounds(api::PartitionRef at, int rounds) {
    for (int i = 0; i < rounds; ++i) {
      write(at, {}, 12);
      world_.run_for(40s);
    }
  }
  /// Tells the broker once a second what is left of a disk. Returns the least that was free.
  std::int64_t run_on_disk(std::int64_t size, Duration time) {
    std::int64_t least = size;
    for (; time > 0s; time -= 1s) {
      const std::int64_t free = std::max<std::int64_t>(size - used(), 0);
      a()->maintenance().note_space({static_cast<std::uint64_t>(free), kReserve});
      least = std::min(least, free);
      world_.run_for(1s);
    }
    return least;
  }
  std::int64_t used() {
    std::uint64_t sum = 0;
    for (const auto& [name, bytes] : objects("")) sum += bytes;
    return static_cast<std::int64_t>(sum);
  }
  static constexpr std::int64_t kReserve = 400'000;
};

TEST_F(TruncationTest, nothing_goes_for_snapshots_that_do_not_load) {
  snapshot_often();
  begin();
  const api::PartitionRef at = make_topic("t");
  write_rounds(at, 3);
  script_.before = [](objstore::Request& request) {
    if (testing::is_upload(request, "snapshot/"))
      request.body =
          BytesChain(SharedBytes::copy_of(as_bytes(std::string(request.body.size(), 'x'))));
    return 0ms;
  };
  write_rounds(at, 6);
  ASSERT_TRUE(begin()->ready());
  EXPECT_EQ(read(at).size(), 9u * 12);

  script_ = {};
  write_rounds(at, 4);
  EXPECT_EQ(objects("snapshot/").size(), kSnapshotsKept);
}

TEST_F(TruncationTest, a_deleted_topic_leaves_the_log_of_a_quiet_cluster) {
  begin();
  begin("b");
  const api::PartitionRef gone = make_topic("gone");
  const api::PartitionRef kept = make_topic("kept");
  write(kept, {.value = "stays"});
  write(gone, {.value = "a secret"});
  ASSERT_TRUE(store_holds("a secret"));
  delete_topic(gone);
  world_.run_for(2min);
  EXPECT_FALSE(store_holds("a secret"));
  EXPECT_EQ(read(kept), std::vector<std::string>{"stays"});
}

TEST_F(TruncationTest, stops_short_of_the_floor_while_a_broker_of_level_1_is_registered) {
  options_.feature_level = FeatureLevel(1);
  snapshot_often();
  begin();
  const api::PartitionRef at = make_topic("t");
  commitlog::ObjectLog log(store_, node("observer").random());
  const auto entry_at = [&](Position position) {
    return get(node("observer"), log.read(position)).value();
  };
  state::command::RegisterBroker old;
  old.folded_position = static_cast<std::int64_t>(state().position()->value);
  old.feature_level_min = old.feature_level_max = 1;
  old.session_timeout_ms = 1h / 1ms;
  state::EntryHeader header = state::decode_entry(*entry_at(*state().position())).value().header;
  header.position = header.position.next();
  header.previous = std::exchange(header.nonce, state::testing::id_of<Nonce>(1));
  // One that leaves the truncation to broker "a".
  const auto weight = [&] {
    return rendezvous_weight(as_bytes("truncation"), header.writer.view());
  };
  for (std::uint64_t of_a = weight(), n = 1; weight() >= of_a; ++n)
    header.writer = state::testing::id_of<Incarnation>(n);
  const std::vector<state::CommandGroup> groups{
      {header.writer, CommandCounter(1), {state::testing::encoded(old)}}};
  ASSERT_TRUE(
      get(node("observer"), log.create(header.position, state::encode_entry(header, groups, {}))));
  write_rounds(at, 6);
  ASSERT_TRUE(state().is_registered(header.writer));
  const Position floor = get(node("observer"), log.read_floor()).value();
  ASSERT_GT(floor.value, 2u);
  EXPECT_FALSE(entry_at(Position(floor.value - 2)));
  EXPECT_TRUE(entry_at(Position(floor.value - 1)));

  ASSERT_TRUE(
      get(node("a"), a()->expire_broker(state().broker(header.writer)->info.node_id, soon("a")))
          .ok());
  world_.run_for(2min);
  EXPECT_FALSE(entry_at(Position(floor.value - 1)));
}

TEST_F(TruncationTest, expired_records_leave_the_log_and_segments_that_others_share) {
  begin();
  write(make_topic("gone", {{"retention.ms", "200000"}}), {.value = "a secret"}, 10);
  const api::PartitionRef kept = make_topic("kept");
  write(kept, {}, 30);
  world_.run_for(3min);
  ASSERT_EQ(objects("data/").size(), 1u);
  world_.run_for(rules().retention_check);
  EXPECT_FALSE(store_holds("a secret"));
  EXPECT_EQ(read(kept).size(), 30u);
}

TEST_F(TruncationTest, a_restart_does_not_forget_that_the_log_holds_deleted_records) {
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {.value = "a secret"});
  delete_topic(at);
  ASSERT_TRUE(get(node("a"), a()->snapshotter().write()).has_value());
  begin();
  world_.run_for(1min);
  EXPECT_FALSE(store_holds("a secret"));
}

TEST_F(TruncationTest, a_cluster_that_has_cleaned_up_only_follows_its_log) {
  begin();
  write(make_topic("kept"), {});
  write(make_topic("gone", {{"retention.ms", "1000"}}), {});
  world_.run_for(10min);
  std::vector<std::string> asked;
  script_.before = [&](objstore::Request& request) {
    if (!request.name.starts_with("log/")) asked.push_back(request.name);
    return 0ms;
  };
  const Position before = *state().position();
  world_.run_for(1h);
  EXPECT_EQ(asked, std::vector<std::string>{});
  EXPECT_LE(state().position()->value - before.value, 8u) << "two clock marks and their horizons";
}

TEST_F(TruncationTest, every_broker_shows_the_floor) {
  snapshot_often();
  begin();
  begin("b");
  write_rounds(make_topic("t"), 4);
  EXPECT_GT(gauge("weir_log_floor", "a"), 30);
  EXPECT_GT(gauge("weir_log_floor", "b"), 30);
}

TEST_F(TruncationTest, merges_leave_the_reserve_alone_until_a_deletion_lets_them_free_the_disk) {
  begin();
  const api::PartitionRef gone = make_topic("gone");
  const api::PartitionRef kept = make_topic("kept");
  for (int i = 0; i < 40; ++i)
    for (const api::PartitionRef& at : {gone, kept}) write(at, {.value = std::string(25'000, 'x')});
  const std::int64_t disk = used() + kReserve;
  EXPECT_GT(run_on_disk(disk, 3min), kReserve * 9 / 10);
  delete_topic(gone);
  EXPECT_GT(run_on_disk(disk, 3min), kReserve / 8);
  EXPECT_LT(used(), 1'100'000);
  EXPECT_EQ(read(kept).size(), 40u);
}

/// The note is that of docs/formats/maintenance-notes.md.
TEST_F(TruncationTest, brokers_that_live_for_a_minute_wait_out_the_grace_together) {
  rules().log_grace = 5min;
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {.value = "a secret"});
  delete_topic(at);
  for (int life = 1; life <= 12; ++life) {
    world_.run_for(1min);
    if (life == 1)
      EXPECT_TRUE(
          text_of("maintenance/floor-wait")
              .starts_with("weir-floor-wait 1 " + std::to_string(gauge("weir_log_floor")) + " "));
    if (life <= 5) EXPECT_TRUE(store_holds("a secret")) << "the grace is not over";
    begin();
  }
  EXPECT_FALSE(store_holds("a secret"));
}

TEST_F(TruncationTest, a_wait_for_a_floor_that_this_log_never_had_does_not_count) {
  put("maintenance/floor-wait", "weir-floor-wait 1 3 9223372036854775807\n");
  rules().log_grace = 1h;
  begin();
  world_.run_for(10s);
  EXPECT_EQ(text_of("maintenance/floor-wait"), "weir-floor-wait 1 0 0\n");
}

}  // namespace
}  // namespace weir::engine
