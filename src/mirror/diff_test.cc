#include "mirror/diff.h"

#include "mirror/clusters_for_test.h"

namespace weir::mirror {
namespace {

class DiffTest : public TwoClusters, public DiffObserver {
 protected:
  DiffTest() { add_topic(b_, "t", 1); }

  void topic_differs(const std::string& topic, std::array<std::int32_t, 2>) override {
    found_.push_back(topic);
  }
  void record_differs(const client::TopicPartition&, const Finding& finding) override {
    found_.push_back(finding.records[finding.records[kA] ? kA : kB]->value.start);
  }
  void records_deleted(const client::TopicPartition&, std::size_t side,
                       std::uint64_t count) override {
    found_.push_back((side == kA ? "a deleted " : "b deleted ") + std::to_string(count));
  }
  void report(const DiffSummary&) override {}

  void start(DiffOptions options = {}, const std::string& target = "b") {
    result_.reset();
    Process& process = start_process("a", target);
    process.node.spawn(process.run(
        run_diff({process.source, process.target}, std::move(options), *this), result_));
  }

  Values found_;
  std::optional<Result<DiffSummary>> result_;
};

TEST_F(DiffTest, compares_committed_records_whatever_their_offsets) {
  transact(at(a_), {"x"}, record::MarkerType::abort);
  transact(at(a_), {"a", "b"}, record::MarkerType::commit);
  write(at(b_), {"a", "b"});
  add_topic(a_, "only-here", 1);
  start();
  EXPECT_EQ(wait_for(result_)->counts.equal, 2u);
  EXPECT_EQ(found_, Values{"only-here"});
}

TEST_F(DiffTest, waits_as_long_as_a_side_catches_up_and_ends_though_both_are_written) {
  write(at(a_), {"0", "1", "lost", "2", "3", "4"});
  start();
  for (int i = 0; i < 40 && !result_; ++i) {
    world_.run_for(3s);
    write(at(a_), {std::to_string(i + 5)});
    write(at(b_), {std::to_string(i)});
  }
  ASSERT_TRUE(result_);
  EXPECT_EQ((*result_)->counts.equal, 5u);
  EXPECT_EQ(found_, Values{"lost"});
}

TEST_F(DiffTest, waits_once_for_all_partitions_that_stay_behind) {
  for (TestBroker* broker : {&a_, &b_}) add_topic(*broker, "t", 500);
  for (std::size_t index = 0; index < 500; ++index) write(at(a_, index), {"a"});
  start();
  world_.run_for(8s);
  ASSERT_TRUE(result_);
  EXPECT_EQ(found_.size(), 500u);
}

TEST_F(DiffTest, goes_on_when_retention_overtakes_it) {
  write(at(a_), {"a", "b", "c", "d"});
  write(at(b_), {"a"});
  start();
  world_.run_for(1s);
  write(at(b_), {"b", "c", "d"});
  at(b_).start = 3;
  EXPECT_EQ(wait_for(result_)->counts.deleted[kB], 2u);
  EXPECT_EQ(found_, Values{"b deleted 2"});
}

TEST_F(DiffTest, a_partition_that_cannot_be_read_is_trouble_and_no_verdict) {
  write(at(a_), {"a"});
  at(b_).end = 1;
  start({.patience = 10s});
  EXPECT_EQ(wait_for(result_).error().message, "the target: t partition 0 does not serve offset 0");
}

TEST_F(DiffTest, tells_of_a_side_that_has_deleted_everything) {
  for (TestBroker* broker : {&a_, &b_}) write(at(*broker), {"a", "b", "c"});
  at(b_).start = 3;
  start();
  EXPECT_EQ(wait_for(result_)->counts.equal, 0u);
  EXPECT_EQ(found_, Values{"b deleted 3"});
}

TEST_F(DiffTest, refuses_one_cluster_but_compares_a_restored_copy_on_request) {
  start({.restored_copy = true}, "a");
  EXPECT_TRUE(wait_for(result_).error().message.contains("has the broker a:9092"));
  b_.topics["t"].id = a_.topics["t"].id;
  start();
  EXPECT_TRUE(wait_for(result_).error().message.contains("give --restored-copy"));
  start({.restored_copy = true});
  EXPECT_TRUE(wait_for(result_));
  a_.topics["t"].id = b_.topics["t"].id = {};
  start();
  EXPECT_TRUE(wait_for(result_));
}

TEST_F(DiffTest, comparing_nothing_is_trouble) {
  start({.topics = {{"t", "T*"}}});
  EXPECT_TRUE(wait_for(result_).error().message.starts_with("neither cluster has a topic T*"));
  for (TestBroker* broker : {&a_, &b_}) broker->topics.clear();
  start();
  EXPECT_TRUE(wait_for(result_).error().is(ErrorCode::not_found));
}

}  // namespace
}  // namespace weir::mirror
