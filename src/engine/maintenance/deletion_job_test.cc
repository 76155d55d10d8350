// When segments and orphans go, what that costs, and what stops it.
#include <gtest/gtest.h>

#include "engine/audit/auditor.h"
#include "engine/testing/maintenance_fixture.h"
#include "state/commands/report_digest.h"

namespace weir::engine {
namespace {

class DeletionTest : public testing::MaintenanceFixture {
 protected:
  DeletionTest() { options_.inline_bytes = 0; }
  /// Segments that no span names.
  void abandon(int segments) {
    const api::PartitionRef at = make_topic("abandoned");
    write(at, {}, segments);
    delete_topic(at);
  }
  std::string put_unknown(Position born) {
    std::string name = segment_name(born, Incarnation(), 1);
    put(name, "x");
    return name;
  }
  /// The findings of an audit that loses `pause` right after its listing.
  std::vector<std::string> findings(Duration pause) {
    testing::StoreScript script;
    script.before = [&](objstore::Request& request) {
      return request.verb == objstore::Verb::list ? Duration(0) : std::exchange(pause, 0ms);
    };
    testing::WatchedStore store(store_, node("observer").loop(), script);
    commitlog::ObjectLog log(store, node("observer").random());
    audit::Auditor auditor({store, log});
    const auto report = get(node("observer"), auditor.run());
    if (!report) return {describe(report.error())};
    std::vector<std::string> kinds;
    for (const audit::Finding& finding : report->findings)
      kinds.emplace_back(to_string(finding.kind));
    return kinds;
  }
};

TEST_F(DeletionTest, ten_times_as_many_segments_cost_the_same_work_each) {
  rules().merge_interval = 24h;
  begin();
  for (const unsigned segments : {2'000u, 20'000u}) {
    const std::uint64_t before = counted("weir_segments_examined_total");
    abandon(static_cast<int>(segments));
    world_.run_for(1min);
    ASSERT_EQ(state().counts().segments, 0u);
    const std::uint64_t examined = counted("weir_segments_examined_total") - before;
    EXPECT_GE(examined, segments);
    EXPECT_LE(examined, segments * 4) << "once in each round until the horizon has passed";
  }
}

TEST_F(DeletionTest,
       objects_that_the_store_refuses_hold_up_no_others_and_are_tried_ever_more_rarely) {
  begin();
  abandon(1'100);
  const auto locked = objects("data/");
  script_.is_locked = [&](const std::string& name) { return locked.contains(name); };
  abandon(5);
  world_.run_for(5min);
  EXPECT_EQ(objects("data/").size(), locked.size());
  EXPECT_LE(counted("weir_segment_deletions_refused_total"), locked.size() * 6);
}

TEST_F(DeletionTest, nothing_is_removed_while_a_digest_is_disputed) {
  rules().orphans_interval = 10s;
  rules().truncate_entries_min = 1;
  rules().log_grace = 1min;
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {}, 3);
  const auto snapshot = [&] {
    EXPECT_TRUE(get(node("a"), a()->snapshotter().write()).has_value());
  };
  for (int i = 0; i < 3; ++i) snapshot();
  world_.run_for(35s);
  ASSERT_GT(gauge("weir_log_floor"), 0) << "entries wait for the grace";

  // b starts from a later snapshot, so it has no digest of its own to put this vote right with.
  state::command::ReportDigest vote;
  vote.snapshot_position = static_cast<std::int64_t>(state().noted_snapshots()[1].position.value);
  testing::EngineNode& b = begin("b");
  ASSERT_TRUE(get(node("b"), b->proposer().propose(make_proposal(vote), soon("b"))).has_value());
  node("b").kill();
  delete_topic(at);
  ASSERT_TRUE(a()->snapshots_disputed());
  put_unknown(Position(1));
  const auto before = objects("");
  snapshot();
  world_.run_for(3min);
  const auto after = objects("");
  for (const auto& [name, bytes] : before) EXPECT_TRUE(after.contains(name)) << name;

  for (int i = 0; i < 4; ++i) snapshot();
  world_.run_for(1min);
  EXPECT_TRUE(objects("data/").empty()) << "the disputed snapshot is no longer noted";
}

TEST_F(DeletionTest, a_lone_broker_that_lives_for_a_minute_at_a_time_deletes) {
  rules() = {};
  begin();
  abandon(3);
  write(make_topic("t", {{"retention.ms", "60000"}}), {}, 3);
  put_unknown(Position(2));
  for (int life = 0; life < 9; ++life) {
    begin();
    world_.run_for(1min);
  }
  EXPECT_EQ(objects("data/").size(), 0u);
}

/// The note is that of docs/formats/maintenance-notes.md.
TEST_F(DeletionTest, an_older_copy_of_the_log_deletes_nothing_even_after_it_has_grown) {
  begin();
  abandon(2);
  const std::string later = put_unknown(Position(state().position()->value + 20));
  begin();
  world_.run_for(15s);
  abandon(40);
  begin();
  world_.run_for(2min);
  EXPECT_EQ(objects("data/").size(), 43u);
  EXPECT_EQ(gauge("weir_deletion_stopped"), 1);
  EXPECT_EQ(text_of("maintenance/deletion-stopped"), "weir-deletion-stopped 1 " + later + "\n");
  EXPECT_EQ(std::ranges::count(findings(0s), "deletion_stopped"), 1);

  ASSERT_TRUE(get(node("a"), store_.remove({"maintenance/deletion-stopped"})).has_value());
  world_.run_for(1min);
  EXPECT_EQ(objects("data/").size(), 0u);
  EXPECT_EQ(gauge("weir_deletion_stopped"), 0);
}

TEST_F(DeletionTest, what_brokers_delete_during_an_audit_is_no_orphan) {
  begin();
  abandon(3);
  EXPECT_EQ(findings(1min), std::vector<std::string>{});
  EXPECT_TRUE(objects("data/").empty());
}

TEST_F(DeletionTest, an_audit_finds_the_snapshots_that_were_written_after_its_listing) {
  options_.snapshot_entries = rules().truncate_entries_min = 1;
  options_.snapshot_interval_min = 13s;
  begin();
  write(make_topic("t"), {});
  EXPECT_EQ(findings(100s), std::vector<std::string>{});
  EXPECT_GT(gauge("weir_log_floor"), 0);
}

}  // namespace
}  // namespace weir::engine
