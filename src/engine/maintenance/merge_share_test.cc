// Which broker merges a flush where requests cost money.
#include <gtest/gtest.h>

#include <map>

#include "engine/testing/maintenance_fixture.h"

namespace weir::engine {
namespace {

constexpr std::int32_t kPartitions = 24;
constexpr int kFlushes = 450;

class MergeShareTest : public testing::MaintenanceFixture {
 protected:
  MergeShareTest() {
    options_.beat = {.on = true, .requests_per_second = 1'000};
    options_.inline_bytes = 0;
    rules().clock_interval = rules().clock_interval_idle = rules().merge_interval = 1s;
    rules().merge_after = 4s;
    rules().merge_spans_min = 4;
    rules().merge_before_compaction = true;
    rules().compaction_interval = 1h;
    script_.before = [this](objstore::Request& request) {
      if (testing::is_upload(request, "data/")) {
        if (!decode_segment(request.body.flatten().view())->regions.front().final_region)
          reads_[request.name] = 0;
      } else if (const auto found = reads_.find(request.name); found != reads_.end()) {
        ++found->second;
      }
      return 0ms;
    };
  }
  /// Records arrive at "a", which merges from its cache. `last` are the rules of broker "c".
  void begin_three(const MaintenanceOptions& last, api::ConfigMap configs = {}) {
    begin("a");
    others_.push_back(&begin("b"));
    rules() = last;
    others_.push_back(&begin("c"));
    topic_ =
        get(node("a"), a()->create_topics({{"t", kPartitions, 1, std::move(configs)}}, soon("a")))
            .front()
            .id;
  }
  void flush(int times) {
    for (int i = 0; i < times; ++i) {
      std::vector<api::ProduceItem> items;
      for (std::int32_t p = 0; p < kPartitions; ++p) {
        api::ProduceItem& item = items.emplace_back();
        item.at = {topic_, PartitionIndex(p)};
        item.batch = batch({{.value = std::to_string(written_)}});
        item.info =
            record::validate_batch(item.batch.view(), {.timestamps = {.after_max_ms = INT64_MAX}})
                .value();
      }
      for (const auto& outcome : get(node("a"), a()->produce(std::move(items), soon("a"))))
        ASSERT_TRUE(outcome.ok());
      ++written_;
      world_.run_for(20ms);
    }
  }
  std::size_t unmerged() {
    std::size_t count = 0;
    for (std::int32_t p = 0; p < kPartitions; ++p)
      state().visit_spans({topic_, PartitionIndex(p)}, Offset(0), [&](const state::SpanInfo& span) {
        count += span.object.is_final ? 0 : 1;
        return true;
      });
    return count;
  }
  int most_reads() const {
    int most = 0;
    for (const auto& [name, times] : reads_) most = std::max(most, times);
    return most;
  }
  std::uint64_t count_at(std::size_t other, const char* name) {
    return others_.at(other)->metrics().counter(name, "").value();
  }
  void expect_all_records() {
    std::vector<std::string> expected;
    for (int i = 0; i < written_; ++i) expected.push_back(std::to_string(i));
    for (std::int32_t p = 0; p < kPartitions; ++p)
      EXPECT_EQ(read({topic_, PartitionIndex(p)}), expected);
  }

  TopicId topic_;
  std::vector<testing::EngineNode*> others_;
  std::map<std::string, int> reads_;
  int written_ = 0;
};

TEST_F(MergeShareTest, all_brokers_merge_and_no_flush_is_read_twice) {
  begin_three(rules());
  flush(kFlushes);
  world_.run_for(30s);
  EXPECT_EQ(unmerged(), 0u);
  EXPECT_EQ(most_reads(), 1);
  for (const std::size_t other : {0u, 1u}) {
    EXPECT_GT(count_at(other, "weir_merge_spans_total"), kFlushes * kPartitions / 5u);
    EXPECT_EQ(count_at(other, "weir_merge_refused_runs_total"), 0u);
  }
  expect_all_records();
}

TEST_F(MergeShareTest, the_stripes_of_a_broker_that_does_nothing_go_to_the_others) {
  MaintenanceOptions stuck = rules();
  stuck.merge_interval = 1h;
  begin_three(stuck);
  flush(kFlushes);
  world_.run_for(3min);
  ASSERT_EQ(count_at(1, "weir_merge_spans_total"), 0u);
  EXPECT_EQ(unmerged(), 0u);
  expect_all_records();
}

TEST_F(MergeShareTest, the_stripes_of_a_dead_broker_go_to_the_others_when_it_expires) {
  rules().merge_after = 1min;
  begin_three(rules());
  flush(kFlushes);
  node("c").kill();
  world_.run_for(90s);
  EXPECT_LT(unmerged(), 8u * kPartitions) << "each of the two leaves what is not worth a merge yet";
  expect_all_records();
}

TEST_F(MergeShareTest, at_level_1_flushes_go_with_their_partitions_as_older_brokers_expect) {
  options_.feature_level = FeatureLevel(1);
  begin_three(rules());
  flush(40);
  world_.run_for(10s);
  EXPECT_EQ(most_reads(), 2);
  expect_all_records();
}

TEST_F(MergeShareTest, flushes_that_a_compaction_may_hold_go_with_their_partitions) {
  begin_three(rules(), {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "1000"}});
  flush(40);
  world_.run_for(10s);
  EXPECT_EQ(most_reads(), 2);
}

}  // namespace
}  // namespace weir::engine
