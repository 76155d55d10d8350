// Compaction of partitions with transactions. The fold forgets an aborted transaction once
// `compacted_to` has passed its marker, so any record of it that was left would pass for committed.
#include <gtest/gtest.h>

#include <map>
#include <random>

#include "engine/compaction/compaction_plan.h"
#include "engine/testing/committed_reads_fixture.h"

namespace weir::engine {
namespace {

class AbortedCompactionTest : public testing::CommittedReadsFixture {
 protected:
  AbortedCompactionTest() {
    rules().merge_interval = 24h;
    rules().clock_interval = rules().clock_interval_idle = rules().compaction_interval = 5s;
  }
  void open(decltype(api::NewTopic::configs) configs = {}) {
    begin();
    at_ = make_topic("t", std::move(configs));
  }
  bool is_compacted_to(std::int64_t offset) {
    world_.run_while([&] { return info(at_).compacted_to.value < offset; }, 10min);
    return info(at_).compacted_to.value == offset;
  }
  /// Adds a record, so that a run is due, and waits for that run.
  void compact_again() {
    write(at_, {"again", ""});
    ASSERT_TRUE(is_compacted_to(info(at_).end.value));
  }
  std::vector<std::int64_t> markers() {
    std::vector<std::int64_t> offsets;
    const api::FetchedPartition all = fetch_committed(at_, 0);
    for (const record::BatchView& batch : batches_of(all.records))
      if (batch.control()) offsets.push_back(batch.base_offset().value);
    return offsets;
  }

  api::PartitionRef at_;
  int uploads_ = 0;
};

TEST_F(AbortedCompactionTest, aborted_transactions_come_with_the_last_stable_offset) {
  open();
  Writer x = writer("x");
  Writer y = writer("y");
  Writer z = writer("z");
  send(x, at_, {});
  send(y, at_, {});
  send(z, at_, {});
  abort(z);
  abort(x);
  world_.run_for(10s);
  const auto plan =
      plan_compaction(state(), at_, {.dirty_bytes_min = 1}, {WallMillis(true_time())}).value();
  EXPECT_EQ(plan.pass.dirty_end, Offset(1));
  EXPECT_EQ(plan.spans.size(), 1u);
  const compaction::AbortedTransaction expected{x.claim.pair.id, Offset(0), Offset(4)};
  EXPECT_EQ(plan.aborted, std::vector{expected});
}

TEST_F(AbortedCompactionTest, abort_then_same_key_then_compaction_then_restart) {
  open();
  Writer w = writer("w");
  send(w, at_, {"k", "committed"});
  commit(w);
  send(w, at_, {"k", "aborted"});
  abort(w);
  start_compacting("t");
  ASSERT_TRUE(is_compacted_to(4));
  EXPECT_FALSE(state().has_aborted(at_));
  EXPECT_EQ(consume(at_), Texts{"k=committed"});
  begin();
  EXPECT_EQ(consume(at_), Texts{"k=committed"});
}

TEST_F(AbortedCompactionTest, an_open_transaction_replaces_no_value) {
  open();
  Writer w = writer("w");
  write(at_, {"k", "committed"});
  send(w, at_, {"k", "open"});
  start_compacting("t");
  world_.run_for(1min);
  EXPECT_EQ(info(at_).compacted_to, Offset(1));
  abort(w);
  ASSERT_TRUE(is_compacted_to(3));
  EXPECT_EQ(consume(at_), Texts{"k=committed"});
}

TEST_F(AbortedCompactionTest, a_transaction_stays_known_until_a_run_has_passed_its_marker) {
  open();
  Writer x = writer("x");
  Writer y = writer("y");
  send(x, at_, {"x", "0"});
  send(y, at_, {"y", "1"});
  send(x, at_, {"x", "2"});
  abort(x);
  start_compacting("t");
  ASSERT_TRUE(is_compacted_to(1));
  EXPECT_TRUE(state().has_aborted(at_));
  commit(y);
  EXPECT_EQ(consume(at_), Texts{"y=1"});
  ASSERT_TRUE(is_compacted_to(5));
  EXPECT_FALSE(state().has_aborted(at_));
  EXPECT_EQ(consume(at_), Texts{"y=1"});
}

TEST_F(AbortedCompactionTest, no_run_passes_a_marker_behind_a_run_that_was_refused) {
  rules().compaction_piece_bytes = 400;
  open();
  Writer w = writer("w");
  write(at_, {"deleted", ""});
  send(w, at_, {"k", "aborted"});
  abort(w);
  for (int i = 0; i < 20; ++i) write(at_, {"key" + std::to_string(i), ""});
  script_.before = [this](objstore::Request& request) -> Duration {
    return testing::is_upload(request, "data/") && ++uploads_ == 1 ? 2s : 0s;
  };
  start_compacting("t");
  ASSERT_TRUE(world_.run_while([&] { return uploads_ == 0; }, 1min));
  delete_before(at_, 1);
  ASSERT_TRUE(is_compacted_to(23));
  EXPECT_EQ(counted("weir_compaction_refused_runs_total"), 1u);
  EXPECT_EQ(consume(at_).at(0), "key0=");
}

TEST_F(AbortedCompactionTest, a_marker_goes_only_when_no_record_of_its_transaction_is_left) {
  open({{"delete.retention.ms", "1000"}});
  Writer w = writer("w");
  send(w, at_, {"stays", "1"});
  commit(w);
  send(w, at_, {"k", "aborted"});
  abort(w);
  send(w, at_, {"k", "old"});
  commit(w);
  write(at_, {"k", "new"});
  start_compacting("t");
  ASSERT_TRUE(is_compacted_to(7));
  EXPECT_EQ(markers(), (std::vector<std::int64_t>{1, 3, 5}));
  for (int run = 0; run < 3; ++run) compact_again();
  EXPECT_EQ(markers(), std::vector<std::int64_t>{1});
  EXPECT_EQ(consume(at_), (Texts{"stays=1", "k=new", "again="}));
}

TEST_F(AbortedCompactionTest, ten_thousand_aborts_leave_a_state_as_small_as_before) {
  open();
  start_compacting("t");
  Writer w = writer("w");
  send(w, at_, {"k", "committed"});
  commit(w);
  const state::StateCounts before = state().counts();
  for (int i = 0; i < 10'000; ++i) {
    send(w, at_, {"k", "aborted"});
    abort(w);
  }
  ASSERT_TRUE(is_compacted_to(20'002));
  EXPECT_EQ(state().counts().aborted_ranges, 0u);
  EXPECT_LE(state().counts().spans, before.spans);
  EXPECT_LE(state().counts().producer_partitions, before.producer_partitions);
  EXPECT_EQ(consume(at_), Texts{"k=committed"});
}

/// Transactions overlap at random, while merges and compactions in many small runs race each other.
class AbortedCompactionModelTest : public AbortedCompactionTest,
                                   public ::testing::WithParamInterface<unsigned> {
 protected:
  enum class Fate : std::uint8_t { open, committed, aborted };
  struct Written {
    std::string key;
    Offset offset;
    std::size_t writer = 0;
    Fate fate = Fate::open;
  };

  bool is_open(const Writer& w) { return !state().open_partitions(w.claim.pair.id).empty(); }
  void step(std::size_t index) {
    Writer& w = writers_[index];
    if (!is_open(w) || random_() % 3 != 0) {
      const std::string key = "k" + std::to_string(random_() % 12);
      const std::string value = std::to_string(info(at_).end.value);
      written_[key + "=" + value] = {key, info(at_).end, index};
      return send(w, at_, {key, value});
    }
    const Fate fate = random_() % 2 == 0 ? Fate::committed : Fate::aborted;
    fate == Fate::committed ? commit(w) : abort(w);
    for (auto& [text, one] : written_)
      if (one.writer == index && one.fate == Fate::open) one.fate = fate;
  }
  void expect_last_committed_values_and_nothing_aborted() {
    std::map<std::string, Offset> expected, seen;
    for (const auto& [text, one] : written_)
      if (one.fate == Fate::committed && one.offset < info(at_).last_stable)
        expected[one.key] = std::max(expected[one.key], one.offset);
    for (const std::string& text : consume(at_, 1u << (6 + random_() % 8))) {
      const Written& one = written_.at(text);
      ASSERT_EQ(one.fate, Fate::committed) << text;
      seen[one.key] = one.offset;
    }
    ASSERT_EQ(seen, expected);
  }

  std::mt19937 random_{GetParam()};
  std::vector<Writer> writers_;
  std::map<std::string, Written> written_;
};

TEST_P(AbortedCompactionModelTest, a_reader_always_gets_the_last_committed_values) {
  const unsigned seed = GetParam();
  rules().compaction_piece_bytes = 600;
  rules().merge_leave_bytes = rules().merge_region_bytes = 300;
  if ((seed & 1u) != 0) rules().compaction_memory_bytes = 100;
  if ((seed & 2u) != 0) rules().merge_interval = rules().merge_after = 4s;
  rules().merge_spans_min = 2;
  open({{"delete.retention.ms", "1000"},
        {"min.compaction.lag.ms", (seed & 4u) != 0 ? "20000" : "0"}});
  start_compacting("t");
  script_.before = [this](objstore::Request& request) -> Duration {
    if (!request.name.starts_with("data/")) return 0ms;
    return 20ms * (random_() % 10);
  };
  writers_ = {writer("x"), writer("y"), writer("z", api::TransactionProtocol::first)};
  for (int i = 0; i < 300; ++i) {
    step(random_() % writers_.size());
    world_.run_for(100ms * (random_() % 20));
    if (random_() % 60 == 0) begin();
    if (i % 3 == 0) ASSERT_NO_FATAL_FAILURE(expect_last_committed_values_and_nothing_aborted());
  }
  for (std::size_t index = 0; index < writers_.size(); ++index)
    while (is_open(writers_[index])) step(index);
  world_.run_while([&] { return info(at_).compacted_to < info(at_).end; }, 2h);
  EXPECT_EQ(info(at_).compacted_to, info(at_).end);
  EXPECT_FALSE(state().has_aborted(at_));
  expect_last_committed_values_and_nothing_aborted();
}

INSTANTIATE_TEST_SUITE_P(Seeds, AbortedCompactionModelTest, ::testing::Range(0u, 16u));

}  // namespace
}  // namespace weir::engine
