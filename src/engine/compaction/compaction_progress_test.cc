// Compaction gets its work done beside merges and retention.
#include <gtest/gtest.h>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

class CompactionProgressTest : public testing::MaintenanceFixture {
 protected:
  CompactionProgressTest() { rules().retention_check = 10s; }
  /// A partition that takes minutes to read once its compaction has begun.
  api::PartitionRef large_partition() {
    options_.inline_bytes = 0;
    rules().merge_after = 5s;
    rules().merge_spans_min = 2;
    rules().merge_leave_bytes = 10'000;
    rules().compaction_piece_bytes = 30'000;
    begin();
    const api::PartitionRef at = make_topic("t");
    write(at, {.value = std::string(20'000, 'v')}, kLargeSpans);
    script_.before = [this, large = objects("data/")](objstore::Request& request) -> Duration {
      if (request.verb != objstore::Verb::get_range || !large.contains(request.name)) return 0s;
      ++large_reads_;
      return 3s;
    };
    write(at, {});
    return at;
  }
  void switch_to_compaction() {
    api::AlterConfig change;
    change.name = "t";
    change.changes.emplace_back("cleanup.policy", "compact,delete");
    ASSERT_TRUE(get(node("a"), a()->alter_configs({change}, soon("a"))).front().ok());
  }

  static constexpr int kLargeSpans = 30;
  int large_reads_ = 0;
};

TEST_F(CompactionProgressTest, a_large_partition_is_compacted_while_it_is_written_to) {
  const api::PartitionRef at = large_partition();
  switch_to_compaction();
  for (int i = 0; i < 120; ++i) {
    write(at, {});
    world_.run_for(2s);
  }
  EXPECT_GT(state().partition(at)->compacted_to.value, kLargeSpans);
  EXPECT_EQ(large_reads_, 2 * kLargeSpans);
}

TEST_F(CompactionProgressTest, a_start_that_moves_while_keys_are_mapped_undoes_no_work) {
  const api::PartitionRef at = large_partition();
  switch_to_compaction();
  ASSERT_TRUE(world_.run_while([&] { return large_reads_ < 10; }, 5min));
  ASSERT_TRUE(get(node("a"), a()->delete_records({{at, Offset(2)}}, soon("a"))).front().ok());
  world_.run_for(10min);
  EXPECT_EQ(read(at).size(), 1u);
  EXPECT_EQ(large_reads_, 2 * kLargeSpans - 2);
}

TEST_F(CompactionProgressTest, a_batch_too_large_for_one_broker_is_left_dirty_for_a_larger_one) {
  rules().merge_pass_bytes = 8u << 20;
  begin();
  const api::PartitionRef at = make_topic("t", {{"cleanup.policy", "compact"},
                                                {"min.cleanable.dirty.ratio", "0"},
                                                {"delete.retention.ms", "1000"}});
  const std::string large(9u << 20, 'v');
  for (const std::optional<Bytes> value :
       {std::optional(as_bytes(large)), std::optional<Bytes>()}) {
    record::BatchBuilder builder({.codec = codec::Codec::zstd});
    builder.append({.timestamp = WallMillis(true_time()), .key = as_bytes("gone"), .value = value});
    write_batch(at, std::move(builder).finish().value());
  }
  world_.run_for(1min);
  EXPECT_EQ(gauge("weir_compaction_failing_partitions"), 1);
  rules().merge_pass_bytes = 128u << 20;
  begin();
  for (int i = 0; i < 2; ++i) {
    write(at, {});
    world_.run_for(1min);
  }
  EXPECT_EQ(read(at).size(), 1u) << "the deleted key is back";
}

TEST_F(CompactionProgressTest, merges_do_not_put_off_the_greatest_lag) {
  rules().compaction_dirty_bytes_min = 1u << 20;
  rules().merge_spans_min = 2;
  rules().merge_after = 5s;
  begin();
  const api::PartitionRef at =
      make_topic("t", {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "400000"}});
  write(at, {.value = "replaced"});
  for (int i = 0; i < 110; ++i) {
    write(at, {});
    world_.run_for(5s);
  }
  EXPECT_EQ(read(at).front(), "v");
}

}  // namespace
}  // namespace weir::engine
