// Producers that the state has forgotten, and the limit on those that it remembers.
#include <gtest/gtest.h>

#include <vector>

#include "state/commands/delete_topics.h"
#include "state/commands/expire_producers.h"
#include "state/tables.h"
#include "state/testing/log_builder.h"
#include "state/testing/span_commands.h"

namespace weir::state {
namespace {

using testing::Cluster;
using testing::in_segment;
using testing::kLevel;
using testing::run_of;
using testing::run_span;
using testing::through_snapshot;

class Admission : public ::testing::Test {
 protected:
  State& state() { return cluster_.state(); }
  api::Refusal send(std::int64_t producer, std::int32_t sequence, std::int32_t partition = 0) {
    return cluster_.append({run_span(topic_, partition, 1, run_of(producer, 0, sequence))})
        .at(0)
        .refusal;
  }
  api::Refusal resume(std::int64_t producer, std::int32_t sequence, std::int32_t partition = 0) {
    NewSpan span = run_span(topic_, partition, 1, run_of(producer, 0, sequence));
    span.run->resumes = true;
    const CommandOutcome outcome = cluster_.propose(in_segment(state(), {span}));
    return outcome.items.empty() ? outcome.refusal : outcome.items[0].refusal;
  }
  void make_topic_again() {
    cluster_.propose(command::DeleteTopics{.topic_ids = {topic_}});
    cluster_.add_topic("t", 2);
  }
  void expire(ProducerId id) {
    const Position last = state().tables().producers.find(id)->last_position();
    cluster_.propose(
        command::ExpireProducers{.producers = {{id.value, narrow<std::int64_t>(last.value)}}});
  }
  void restart() { state() = through_snapshot(state()).value(); }

  Cluster cluster_{kLevel2};
  TopicId topic_ = cluster_.add_topic("t", 2);
};

TEST_F(Admission, an_expired_producer_goes_on_where_it_left_off_and_nowhere_else) {
  for (std::int32_t sequence : {0, 1, 2}) send(7, sequence);
  expire(ProducerId(7));
  restart();
  ASSERT_EQ(state().counts().producers, 0u);
  EXPECT_EQ(resume(7, 2), api::Refusal::unknown_producer) << "a late duplicate";
  EXPECT_EQ(resume(7, 4), api::Refusal::unknown_producer) << "it has overtaken 3";
  EXPECT_EQ(resume(7, 3, 1), api::Refusal::unknown_producer) << "another partition";
  EXPECT_EQ(send(7, 3), api::Refusal::none);
  EXPECT_EQ(send(7, 3), api::Refusal::duplicate);
  expire(ProducerId(7));
  EXPECT_EQ(send(7, 3), api::Refusal::unknown_producer);
  EXPECT_EQ(send(7, 4), api::Refusal::none);
}

TEST_F(Admission, a_batch_that_a_resumed_one_has_overtaken_is_not_called_a_duplicate) {
  send(7, 0);
  make_topic_again();
  EXPECT_EQ(send(7, 2), api::Refusal::unknown_producer);
  EXPECT_EQ(resume(7, 2), api::Refusal::none);
  restart();
  EXPECT_EQ(resume(7, 1), api::Refusal::out_of_order_sequence);
}

TEST_F(Admission, level_1_keeps_no_resume_points) {
  cluster_ = Cluster(kLevel);
  cluster_.add_topic("t", 2);
  send(7, 0);
  make_topic_again();
  EXPECT_EQ(send(7, 1), api::Refusal::unknown_producer);
  EXPECT_EQ(resume(7, 1), api::Refusal::malformed);
}

TEST_F(Admission, a_producer_whose_resume_point_was_displaced_may_still_resume) {
  send(6, 0);
  send(7, 0);
  expire(ProducerId(7));
  Tables& tables = state().tables();
  tables.ledger.edit(tables.resume_points, [](ResumePoints& points, EditKey key) {
    for (std::uint64_t i = 0; i < kResumePointsMax; ++i)
      points.add(key, {.place = mix(i), .producer = ProducerId(9)});
  });
  restart();
  EXPECT_EQ(state().tables().resume_points.count(), kResumePointsMax);
  EXPECT_EQ(send(7, 1), api::Refusal::unknown_producer);
  EXPECT_EQ(resume(7, 1), api::Refusal::none);
  EXPECT_EQ(resume(7, 5, 1), api::Refusal::none);
  EXPECT_EQ(resume(6, 1, 1), api::Refusal::unknown_producer) << "it was never forgotten";
  EXPECT_EQ(resume(8, 1), api::Refusal::unknown_producer) << "it is new";
}

TEST_F(Admission, beyond_the_limit_on_pairs_the_longest_idle_producer_goes) {
  state().tables().producers.pairs_max = 3;
  for (std::int64_t producer : {1, 2, 3}) send(producer, 0);
  send(1, 0, 1);
  std::vector<std::int64_t> idle;
  state().visit_idle_producers([&](ProducerId id, Position) {
    idle.push_back(id.value);
    return true;
  });
  EXPECT_EQ(idle, (std::vector<std::int64_t>{3, 1}));
  EXPECT_EQ(send(2, 1), api::Refusal::none);
}

TEST_F(Admission, one_run_displaces_a_thousand_producers_at_most_and_none_at_level_1) {
  for (FeatureLevel level : {kLevel, kLevel2}) {
    cluster_ = Cluster(level);
    cluster_.add_topic("t", 2);
    for (std::int64_t producer = 0; producer < 1'500; ++producer) send(producer, 0);
    state().tables().producers.pairs_max = 10;
    send(0, 1);
    EXPECT_EQ(state().counts().producers, level == kLevel2 ? 500u : 1'500u);
  }
}

}  // namespace
}  // namespace weir::state
