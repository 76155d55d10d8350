// What merges, compaction and retention propose, at both feature levels.
#include <gtest/gtest.h>

#include "base/endian.h"
#include "codec/crc32c.h"
#include "engine/testing/maintenance_fixture.h"
#include "state/commands/advance_horizon.h"

namespace weir::engine {
namespace {

class ReplacementTest : public testing::MaintenanceFixture,
                        public ::testing::WithParamInterface<std::uint16_t> {
 protected:
  ReplacementTest() { options_.feature_level = FeatureLevel(GetParam()); }
  /// As Sarama wrote them until 2025, and as earlier versions of weir stored them.
  void write_without_max_timestamp(api::PartitionRef at, const std::vector<Record>& records) {
    Buffer bytes = batch(records);
    store_be<std::int64_t>(bytes.data(), record::at::max_timestamp, -1);
    store_be<std::uint32_t>(bytes.data(), record::at::crc,
                            codec::crc32c(Bytes(bytes.data()).subspan(record::at::attributes)));
    write_batch(at, std::move(bytes));
  }
  /// From now on the upload of a segment takes so long. Runs until one has begun.
  void await_slow_upload(Duration takes) {
    script_.before = [this, takes](objstore::Request& request) {
      if (!testing::is_upload(request, "data/")) return Duration(0);
      uploads_.push_back(request.name);
      return takes;
    };
    ASSERT_TRUE(world_.run_while([&] { return uploads_.empty(); }, 5min));
  }
  std::vector<std::string> uploads_;
};
INSTANTIATE_TEST_SUITE_P(Levels, ReplacementTest, ::testing::Values(1, 2),
                         ::testing::PrintToStringParamName());

TEST_P(ReplacementTest, no_span_is_younger_than_its_partition) {
  begin();
  const api::PartitionRef at = make_topic("t", {{"cleanup.policy", "compact"}});
  const std::int64_t now = true_time();
  write_without_max_timestamp(at, {{"k1", "1", now}, {"k2", "2", now + 7}, {"k1", "3", now + 9}});
  world_.run_for(40s);
  ASSERT_EQ(read(at), (std::vector<std::string>{"2", "3"}));
  EXPECT_EQ(state().span_with_max_timestamp(at)->max_timestamp_ms,
            state().partition(at)->max_timestamp_ms);
}

TEST_P(ReplacementTest, batches_without_a_max_timestamp_are_found_by_time_after_a_merge) {
  begin();
  const api::PartitionRef at = make_topic("t");
  const std::int64_t now = true_time();
  for (int i = 0; i < 20; ++i) write_without_max_timestamp(at, {{.timestamp = now + i}});
  world_.run_for(2min);
  ASSERT_EQ(state().counts().spans, 1u);
  EXPECT_EQ(get(node("a"), a()->find_timestamps({{at, now + 12}}, soon("a"))).front().offset,
            Offset(12));
}

TEST_P(ReplacementTest, a_compaction_under_way_is_refused_when_the_policy_has_changed) {
  // The broker that compacts does not look at the log by itself meanwhile.
  options_.session_timeout = options_.poll_alone = options_.poll_quiet = 1h;
  begin();
  const api::PartitionRef at = make_topic("t", {{"cleanup.policy", "compact"}});
  write(at, {}, 20);
  await_slow_upload(2s);
  api::AlterConfig change;
  change.name = "t";
  change.changes.emplace_back("cleanup.policy", "delete");
  testing::EngineNode& b = begin("b");
  ASSERT_TRUE(get(node("b"), b->alter_configs({change}, soon("b"))).front().ok());
  world_.run_for(10s);
  EXPECT_EQ(read(at).size(), 20u);
  EXPECT_EQ(counted("weir_compaction_refused_runs_total"), 1u);
}

TEST_P(ReplacementTest, retention_by_defaults_that_have_changed_is_refused) {
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {.timestamp = 1'000});
  world_.run_for(2'500ms);
  begin("b");
  set_default("b", "log.retention.ms", "-1");
  ASSERT_EQ(state().brokers().size(), 1u) << "a is behind";
  ASSERT_TRUE(get(node("a"), a()->maintenance().runner().run_now("retention")).has_value());
  EXPECT_EQ(state().brokers().size(), 2u) << "it has tried";
  EXPECT_EQ(read(at).size(), 1u);
}

TEST_P(ReplacementTest, a_merge_on_a_slow_disk_is_not_overtaken_by_its_own_horizon) {
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {}, 20);
  await_slow_upload(35s);
  make_topic("other");
  world_.run_for(40s);
  EXPECT_EQ(state().counts().spans, 1u);
  EXPECT_EQ(uploads_.size(), 1u);
}

TEST_P(ReplacementTest, a_merge_borrows_from_the_cache_where_requests_cost_money) {
  options_.beat = {.on = true, .requests_per_second = 100};
  rules().merge_pass_bytes = 3'000;
  rules().merge_borrow_bytes = 30'000;
  begin();
  write(make_topic("t"), {}, 20);
  await_slow_upload(1ms);
  world_.run_for(5s);
  EXPECT_EQ(uploads_.size(), 1u);
  EXPECT_EQ(state().counts().spans, 1u);
}

TEST_P(ReplacementTest, an_upload_that_the_fold_refused_is_deleted_at_once) {
  begin();
  write(make_topic("t"), {}, 20);
  await_slow_upload(1s);
  const state::command::AdvanceHorizon advance{
      .horizon = static_cast<std::int64_t>(a()->follower().next().value)};
  ASSERT_TRUE(
      get(node("a"), a()->proposer().propose(make_proposal(advance), soon("a"))).has_value());
  world_.run_for(3s);
  ASSERT_EQ(uploads_.size(), 2u);
  EXPECT_FALSE(objects("data/").contains(uploads_.front()));
  EXPECT_EQ(state().counts().spans, 1u);
}

TEST_P(ReplacementTest, a_new_registration_costs_another_upload_at_level_1_only) {
  rules().horizon_interval = 10min;
  begin();
  const api::PartitionRef at = make_topic("t");
  write(at, {}, 20);
  await_slow_upload(10s);
  const Incarnation before = a()->proposer().incarnation();
  rules().enabled = false;
  testing::EngineNode& b = begin("b");
  ASSERT_TRUE(get(node("b"), b->expire_broker(a()->node_id(), soon("b"))).ok());
  world_.run_for(25s);
  ASSERT_NE(a()->proposer().incarnation(), before);
  EXPECT_EQ(uploads_.size(), GetParam() == 1 ? 2u : 1u);
  EXPECT_EQ(objects("data/").size(), 1u);
  EXPECT_EQ(state().counts().spans, 1u);
  EXPECT_EQ(read(at).size(), 20u);
}

}  // namespace
}  // namespace weir::engine
