// What ends with time: records, whatever rewrites them, and producers.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class AgeingTest : public testing::MaintenanceFixture {
 protected:
  AgeingTest() { rules().retention_check = 10s; }
  /// One record every 20 s for a quarter of an hour, of which retention keeps five minutes.
  void expect_trickle_to_expire(const std::string& policy, std::optional<std::int64_t> timestamp) {
    const api::PartitionRef at = make_topic("t", {{"cleanup.policy", policy},
                                                  {"retention.ms", "300000"},
                                                  {"min.cleanable.dirty.ratio", "0"}});
    for (int i = 0; i < 45; ++i) {
      write(at, {.key = std::to_string(i), .timestamp = timestamp});
      world_.run_for(20s);
    }
    EXPECT_GE(read(at).size(), 14u);
    EXPECT_LE(read(at).size(), 18u);
  }
  void write_as(testing::Producer& producer, api::PartitionRef at) {
    if (producer.id.value < 0)
      producer.id = get(node("a"), a()->new_producer_id(soon("a"))).value();
    EXPECT_TRUE(produce("a", a(), testing::batch_of(at, {"x"}, &producer)).ok());
  }
};

TEST_F(AgeingTest, a_clock_that_was_behind_does_not_age_records) {
  begin("a", -50min);
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "1800000"}});
  write(at, {});
  world_.run_for(3min);  // The slow clock dates the commit.
  begin();
  world_.run_for(26min);
  EXPECT_EQ(read(at).size(), 1u);
  world_.run_for(2min);
  EXPECT_EQ(read(at).size(), 0u);
}

TEST_F(AgeingTest, a_clock_that_is_put_nearly_right_does_not_age_records) {
  begin("a", -8'760h);
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "1800000"}});
  write(at, {});
  world_.run_for(3min);
  begin("a", -50min);
  world_.run_for(25min);
  EXPECT_EQ(read(at).size(), 1u);
  world_.run_for(55min);
  EXPECT_EQ(read(at).size(), 0u);
}

TEST_F(AgeingTest, a_clock_that_is_still_hours_behind_after_a_correction_does_not_age_records) {
  begin("a", -8'760h);
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "1800000"}});
  write(at, {});
  world_.run_for(3min);
  begin("a", -150min);
  world_.run_for(25min);
  EXPECT_EQ(read(at).size(), 1u);
  world_.run_for(160min);
  EXPECT_EQ(read(at).size(), 0u);
}

TEST_F(AgeingTest, a_quiet_cluster_keeps_its_last_records_no_longer_than_a_busy_one) {
  begin();
  begin("b");
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "60000"}});
  write(at, {});
  world_.run_for(55s);
  EXPECT_EQ(read(at).size(), 1u);
  world_.run_for(30s);
  EXPECT_EQ(read(at).size(), 0u);
}

TEST_F(AgeingTest, compaction_does_not_keep_records_young) {
  begin();
  expect_trickle_to_expire("compact,delete", std::nullopt);
}

TEST_F(AgeingTest, compaction_does_not_keep_records_without_timestamps_young) {
  begin();
  expect_trickle_to_expire("compact,delete", -1);
}

TEST_F(AgeingTest, compaction_does_not_keep_records_from_the_future_young) {
  begin();
  expect_trickle_to_expire("compact,delete", true_time() + 8'760h / 1ms);
}

TEST_F(AgeingTest, merges_of_merged_spans_do_not_keep_records_young) {
  rules().merge_spans_min = 2;
  rules().merge_after = rules().merge_interval = 1s;
  begin();
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "300000"}});
  for (int i = 0; i < 100; ++i) {
    write(at, {}, 2);
    world_.run_for(5s);
  }
  EXPECT_GE(read(at).size(), 118u);
  EXPECT_LE(read(at).size(), 134u);
}

TEST_F(AgeingTest, a_large_merged_span_is_not_copied_again_for_every_few_records) {
  rules().merge_after = rules().merge_interval = 1s;
  begin();
  const api::PartitionRef at = make_topic("t", {{"retention.ms", "-1"}});
  write(at, {.value = std::string(800'000, 'v')});
  for (int i = 0; i < 100; ++i) {
    write(at, {}, 8);
    world_.run_for(2s);
  }
  EXPECT_LT(counted("weir_merge_bytes_total"), 2 * state().partition(at)->bytes);
  EXPECT_LT(state().counts().spans, 30u);
}

TEST_F(AgeingTest, idle_producers_are_forgotten_and_busy_ones_are_not) {
  rules().producer_expiration = 2min;
  begin();
  const api::PartitionRef at = make_topic("t");
  std::vector<testing::Producer> producers(1'200);
  for (testing::Producer& producer : producers) write_as(producer, at);
  for (int minute = 1; minute <= 5; ++minute) {
    write_as(producers.front(), at);
    world_.run_for(59s);
    if (minute <= 2) EXPECT_EQ(state().counts().producers, producers.size());
  }
  EXPECT_EQ(state().counts().producers, 1u);
  EXPECT_EQ(gauge("weir_producer_partitions"), 1);
  world_.run_for(5min);
  EXPECT_EQ(state().counts().producers, 0u) << "also when nothing is written any more";
}

TEST_F(AgeingTest, the_expiration_of_producers_can_be_set_while_brokers_run) {
  options_.feature_level = FeatureLevel(1);
  begin();
  testing::Producer producer;
  write_as(producer, make_topic("t"));
  world_.run_for(1min);
  ASSERT_EQ(state().counts().producers, 1u);
  set_default("a", "producer.id.expiration.ms", "1000");
  world_.run_for(15s);
  EXPECT_EQ(state().counts().producers, 0u);
}

}  // namespace
}  // namespace weir::engine
