// Idempotent producers whose batches overtake each other, or whose topic is made again.
#include <deque>

#include "engine/testing/cluster_fixture.h"

namespace weir::engine {
namespace {

using testing::batch_of;
using testing::EngineNode;
using testing::Producer;
using Values = std::vector<std::string>;

class HeldBatchesTest : public testing::ClusterFixture {
 protected:
  /// The record is its sequence. The outcome is settled once it is answered.
  const api::ProduceOutcome& post(const std::string& host, EngineNode& engine,
                                  std::int32_t sequence) {
    Producer producer{ProducerId(7), sequence};
    std::vector<api::ProduceItem> items;
    items.push_back(batch_of(at_, {std::to_string(sequence)}, &producer));
    node(host).spawn(keep(engine->produce(std::move(items), node(host).loop().now() + 30s),
                          outcomes_.emplace_back()));
    world_.run_for(100ms);
    return outcomes_.back();
  }
  static rt::Task<void> keep(rt::Task<std::vector<api::ProduceOutcome>> task,
                             api::ProduceOutcome& out) {
    out = (co_await std::move(task)).front();
  }
  void make_topic_again() {
    get(node("a"), a_->delete_topics({at_.topic}, soon("a")));
    at_.topic = create_topic("a", a_, "t");
  }
  EngineNode& restart_with_flushes_after(Duration window) {
    Options slow = testing::quick_options("a");
    slow.flush_interval_min = slow.flush_interval_max = window;
    node("a").kill();
    return start("a", slow);
  }
  Values stored_after(Duration time) {
    world_.run_for(time);
    return testing::values_of(fetch("a", a_, at_, Offset(0)).records);
  }

  EngineNode& a_ = start("a");
  api::PartitionRef at_{create_topic("a", a_, "t"), PartitionIndex(0)};
  std::deque<api::ProduceOutcome> outcomes_;
};

TEST_F(HeldBatchesTest, a_producer_goes_on_at_once_in_a_topic_that_was_made_again) {
  post("a", a_, 0);
  make_topic_again();
  post("a", a_, 1);
  EXPECT_EQ(stored_after(0s), Values{"1"});
}

TEST_F(HeldBatchesTest, a_producer_that_gave_up_batches_while_its_topic_was_gone_goes_on_in_order) {
  post("a", a_, 0);
  make_topic_again();
  for (std::int32_t sequence : {5, 4, 6}) post("a", a_, sequence);
  EXPECT_EQ(stored_after(3s), (Values{"4", "5", "6"}));
}

TEST_F(HeldBatchesTest, after_leaders_have_moved_a_batch_waits_long_for_the_one_that_it_overtook) {
  post("a", a_, 0);
  make_topic_again();
  post("b", start("b"), 2);
  EXPECT_EQ(stored_after(10s), Values{});
  post("a", a_, 1);
  EXPECT_EQ(stored_after(3s), (Values{"1", "2"}));
}

TEST_F(HeldBatchesTest, the_second_batch_of_a_new_producer_never_comes_first) {
  make_topic_again();
  const api::ProduceOutcome& second = post("b", start("b"), 1);
  EXPECT_EQ(stored_after(20s), Values{});
  EXPECT_EQ(second.refusal, api::Refusal::unknown_producer);
}

TEST_F(HeldBatchesTest, a_gap_is_refused_soon_where_leaders_have_settled) {
  start("b");
  post("a", a_, 0);
  world_.run_for(40s);
  const api::ProduceOutcome& ahead = post("a", a_, 2);
  world_.run_for(3s);
  EXPECT_EQ(ahead.refusal, api::Refusal::out_of_order_sequence);
}

TEST_F(HeldBatchesTest, a_batch_waits_on_while_its_predecessors_land_one_by_one) {
  EngineNode& a = restart_with_flushes_after(900ms);
  const api::ProduceOutcome& last = post("a", a, 4);
  for (std::int32_t sequence : {3, 2, 1, 0}) post("a", a, sequence);
  world_.run_for(10s);
  EXPECT_EQ(last.base_offset, Offset(4));
}

TEST_F(HeldBatchesTest, a_batch_waits_for_a_predecessor_that_was_offered_again_before_it_came) {
  post("a", a_, 0);
  EngineNode& a = restart_with_flushes_after(3s);
  for (std::int32_t sequence : {0, 1, 2}) post("a", a, sequence);
  world_.run_for(10s);
  EXPECT_EQ(outcomes_.back().base_offset, Offset(2));
}

TEST_F(HeldBatchesTest, a_batch_is_not_out_of_order_because_its_predecessor_commits_slowly) {
  post("a", a_, 0);
  EngineNode& a = restart_with_flushes_after(12s);
  for (std::int32_t sequence : {0, 1, 2}) post("a", a, sequence);
  world_.run_for(25s);
  ASSERT_EQ(outcomes_[2].base_offset, Offset(1));
  EXPECT_EQ(outcomes_[3].refusal, api::Refusal::none);
  EXPECT_TRUE(outcomes_[3].failure.has_value());
}

TEST_F(HeldBatchesTest, a_broker_that_stops_sends_an_early_batch_elsewhere) {
  post("a", a_, 0);
  EngineNode& a = restart_with_flushes_after(3s);
  const api::ProduceOutcome& early = post("a", a, 2);
  run(node("a"), a->stop(soon("a")));
  world_.run_for(1s);
  ASSERT_TRUE(early.failure.has_value());
  EXPECT_EQ(early.failure->code, ErrorCode::cancelled);
}

}  // namespace
}  // namespace weir::engine
