// Merges and compactions where objects of flushes are lost, damaged, or refused by the store.
#include <gtest/gtest.h>

#include <map>

#include "engine/maintenance/merge_job.h"
#include "engine/segment/segment.h"
#include "engine/testing/cluster_fixture.h"
#include "objstore/decorator_impl.h"

namespace weir::engine {
namespace {

using testing::batch_of;
using testing::EngineNode;

/// Refuses to give some objects, and counts how often a merge asked for them.
class RefusingStore final : public objstore::Decorator<RefusingStore> {
 public:
  explicit RefusingStore(objstore::ObjectStore& inner) : Decorator(inner) {}
  template <class T>
  rt::Task<Result<T>> around(objstore::Request request) {
    if (refuses_all_reads && !objstore::is_write(request.verb)) co_return std::unexpected(refusal);
    auto found = refused.find(request.name);
    if (found != refused.end() && !objstore::is_write(request.verb)) {
      // The scrubber gets whole objects.
      if (request.verb == objstore::Verb::get_range) ++found->second;
      co_return std::unexpected(refusal);
    }
    co_return co_await objstore::send<T>(inner(), std::move(request));
  }
  std::map<std::string, int> refused;
  bool refuses_all_reads = false;
  Error refusal{ErrorCode::configuration, "the object is archived"};
};

class MergeDamageTest : public testing::ClusterFixture {
 protected:
  void SetUp() override {
    Options options = testing::quick_options("a");
    options.inline_bytes = 0;
    MaintenanceOptions& m = options.maintenance;
    m.clock_interval = m.merge_interval = 500ms;
    m.merge_after = 1s;
    m.merge_spans_min = 4;
    rt::sim::SimNode& n = world_.start_node({.host = "a"});
    constexpr std::size_t kNoCache = 1;
    a_ = &n.make<EngineNode>(n, testing::SharedStores{refusing_, log_}, options, kNoCache);
    ASSERT_TRUE(get(n, (*a_)->start(n.loop().now() + 10s)).has_value());
    std::vector<api::NewTopic> topics{{"t", 2, 1, {{"retention.ms", "-1"}}}};
    topic_ = get(n, (*a_)->create_topics(std::move(topics), soon("a"))).front().id;
  }
  /// As many flushes with a record for both partitions.
  void fill(int flushes) {
    for (int i = 0; i < flushes; ++i) {
      std::vector<api::ProduceItem> items;
      for (int p = 0; p < 2; ++p) items.push_back(batch_of({topic_, PartitionIndex(p)}, {"x"}));
      for (auto& outcome : get(node("a"), (*a_)->produce(std::move(items), soon("a"))))
        ASSERT_TRUE(outcome.ok());
    }
  }
  /// Makes a compacted topic with one record. Returns its only partition.
  api::PartitionRef compacted_topic(const std::string& name) {
    std::vector<api::NewTopic> topics{
        {name, 1, 1, {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "1"}}}};
    const api::PartitionRef at{
        get(node("a"), (*a_)->create_topics(std::move(topics), soon("a"))).front().id,
        PartitionIndex(0)};
    EXPECT_TRUE(produce("a", *a_, batch_of(at, {"x"})).ok());
    return at;
  }
  /// Has topic "t" compacted, and another one behind it. Returns whether that one gets its turn.
  bool compaction_gets_past_the_topic() {
    api::AlterConfig change;
    change.name = "t";
    change.changes = {{"cleanup.policy", "compact"}, {"max.compaction.lag.ms", "1"}};
    EXPECT_TRUE(get(node("a"), (*a_)->alter_configs({change}, soon("a"))).front().ok());
    const api::PartitionRef other = compacted_topic("u");
    world_.run_for(5min);
    return (*a_)->catalog().partition(other)->compacted_to == Offset(1);
  }
  /// "f" for a span of a flush, "M" for a merged one.
  std::string spans(int partition = 0) {
    std::string found;
    (*a_)->follower().state().visit_spans({topic_, PartitionIndex(partition)}, Offset(0),
                                          [&](const state::SpanInfo& span) {
                                            found += span.object.is_final ? 'M' : 'f';
                                            return true;
                                          });
    return found;
  }
  std::string segment_of(int offset) {
    std::string name;
    (*a_)->follower().state().visit_spans({topic_, PartitionIndex(0)}, Offset(offset),
                                          [&](const state::SpanInfo& span) {
                                            name = segment_name(span.object);
                                            return false;
                                          });
    return name;
  }

  RefusingStore refusing_{store_};
  EngineNode* a_ = nullptr;
  TopicId topic_;
};

TEST_F(MergeDamageTest, what_lies_around_a_lost_object_is_merged) {
  fill(10);
  ASSERT_TRUE(get(node("a"), store_.remove({segment_of(4)})).has_value());
  world_.run_for(5s);
  EXPECT_EQ(spans(0), "MfM");
  EXPECT_EQ(spans(1), "MfM");
  fill(5);
  world_.run_for(5s);
  EXPECT_EQ(spans(0), "MfMM");
}

TEST_F(MergeDamageTest, an_object_that_the_store_refuses_holds_up_nothing_and_is_rarely_asked_for) {
  fill(10);
  int& asked = refusing_.refused[segment_of(0)];
  world_.run_for(60s);
  EXPECT_EQ(spans(), "fM");
  EXPECT_EQ(asked, 1);
  world_.run_for(11min);
  fill(5);
  world_.run_for(5s);
  EXPECT_EQ(spans(), "fMM");
  EXPECT_EQ(asked, 2);
  refusing_.refused.clear();
  world_.run_for(11min);
  fill(5);
  world_.run_for(5s);
  EXPECT_EQ(spans().find('f'), std::string::npos);
}

TEST_F(MergeDamageTest, a_pass_of_refused_objects_alone_is_no_reason_to_stop) {
  fill(4);
  for (int i = 0; i < 4; ++i) refusing_.refused[segment_of(i)];
  world_.run_for(60s);
  EXPECT_EQ(spans(), "ffff");
  for (const auto& [name, asked] : refusing_.refused) EXPECT_EQ(asked, 1) << name;
  fill(5);
  world_.run_for(5s);
  EXPECT_EQ(spans(), "ffffM");
}

TEST_F(MergeDamageTest, a_store_that_refuses_everything_is_reported_and_damages_nothing) {
  fill(20);
  refusing_.refuses_all_reads = true;
  world_.run_for(5s);
  EXPECT_EQ(spans(), std::string(20, 'f'));
  MergeJob merge((*a_)->maintenance().context());
  ASSERT_TRUE(get(node("a"), merge.run_once()).has_value()) << "it is too early for the first look";
  world_.run_for(2s);
  auto failed = get(node("a"), merge.run_once());
  ASSERT_FALSE(failed.has_value());
  EXPECT_NE(failed.error().message.find("archived"), std::string::npos);
  refusing_.refuses_all_reads = false;
  world_.run_for(5s);
  EXPECT_EQ(spans(), "M");
}

TEST_F(MergeDamageTest, many_refused_objects_in_a_row_do_not_end_merging) {
  fill(25);
  for (int i = 0; i < 20; ++i) refusing_.refused[segment_of(i)];
  world_.run_for(5s);
  EXPECT_EQ(spans(), std::string(20, 'f') + "M");
}

TEST_F(MergeDamageTest, many_refused_objects_in_a_row_do_not_end_compaction) {
  fill(20);
  for (int i = 0; i < 20; ++i) refusing_.refused[segment_of(i)];
  EXPECT_TRUE(compaction_gets_past_the_topic());
}

TEST_F(MergeDamageTest, objects_whose_reads_always_fail_do_not_end_merging) {
  refusing_.refusal = {ErrorCode::unavailable, "Input/output error"};
  fill(25);
  for (int i = 0; i < 20; ++i) refusing_.refused[segment_of(i)];
  world_.run_for(3min);
  EXPECT_EQ(spans(), std::string(20, 'f') + "M");
}

TEST_F(MergeDamageTest, an_object_whose_reads_always_fail_does_not_end_compaction) {
  refusing_.refusal = {ErrorCode::unavailable, "Input/output error"};
  fill(1);
  refusing_.refused[segment_of(0)];
  EXPECT_TRUE(compaction_gets_past_the_topic());
}

TEST_F(MergeDamageTest, after_a_long_outage_everything_is_merged_at_once) {
  refusing_.refusal = {ErrorCode::unavailable, "no answer"};
  fill(20);
  refusing_.refuses_all_reads = true;
  world_.run_for(3min);
  refusing_.refuses_all_reads = false;
  world_.run_for(5s);
  EXPECT_EQ(spans(), "M");
}

}  // namespace
}  // namespace weir::engine
