// Merges take the records of aborted transactions out, and the state then forgets these.
#include <gtest/gtest.h>

#include "engine/audit/auditor.h"
#include "engine/testing/maintenance_fixture.h"
#include "engine/testing/transaction_client.h"
#include "record/marker.h"

namespace weir::engine {
namespace {

using testing::TransactionClient;
using Texts = std::vector<std::string>;

/// This is enough for a merge, and for one more of what that has written.
constexpr Duration kSettled = 10s;

class AbortedRecordsTest : public testing::MaintenanceFixture {
 protected:
  AbortedRecordsTest() {
    rules().clock_interval = rules().merge_interval = rules().retention_check = 500ms;
    rules().merge_after = 1s;
    options_.inline_bytes = 0;
  }
  void begin_with_topic(api::ConfigMap configs = {{"retention.ms", "-1"}}) {
    begin();
    at_ = make_topic("t", std::move(configs));
    for (TransactionClient* client : {&one_, &two_})
      ASSERT_TRUE(get(node("a"), client->init(*a(), 10min)).ok());
  }
  void send(TransactionClient& client, const std::string& value) {
    client.timestamp = WallMillis(true_time());
    ASSERT_TRUE(get(node("a"), client.send(*a(), at_, value)).ok());
  }
  void commit(TransactionClient& client) { ASSERT_TRUE(get(node("a"), client.commit(*a())).ok()); }
  void abort(TransactionClient& client) { ASSERT_TRUE(get(node("a"), client.abort(*a())).ok()); }
  std::size_t known_aborted() { return state().counts().aborted_ranges; }
  std::vector<state::SpanInfo> spans() {
    std::vector<state::SpanInfo> all;
    state().visit_spans(at_, Offset(0), [&](const state::SpanInfo& span) {
      all.push_back(span);
      return true;
    });
    return all;
  }

  static std::string word_of(const record::BatchView& batch) {
    if (const auto marker = record::read_marker(batch).value())
      return marker->type == record::MarkerType::abort ? "abort" : "commit";
    if (batch.record_count() == 0) return "empty";
    auto reader = record::RecordReader::open(batch).value();
    const std::string_view value = as_text(reader.next().value().value().value.value());
    return std::string(value.substr(0, value.find('.')));
  }
  /// Returns what a reader without isolation gets: the offset and first word of each batch.
  Texts batches() {
    Texts out;
    const auto fetched = fetch("a", a(), at_, state().partition(at_)->start, 32u << 20);
    for (const SharedBytes& part : fetched.records.parts()) {
      record::BatchIterator all(part.view());
      for (auto batch = all.next(); batch && *batch; batch = all.next())
        out.push_back(std::to_string((*batch)->base_offset().value) + " " + word_of(**batch));
    }
    return out;
  }
  static std::string padded(const std::string& word, std::size_t bytes) {
    return word + std::string(bytes, '.');
  }
  void expect_sound_store() {
    commitlog::ObjectLog log(store_, node("observer").random());
    audit::Auditor auditor({store_, log});
    const auto report = get(node("observer"), auditor.run());
    ASSERT_TRUE(report.has_value());
    for (const audit::Finding& finding : report->findings) ADD_FAILURE() << finding.sentence;
  }

  api::PartitionRef at_;
  TransactionClient one_{"one"};
  /// It keeps its epoch, so only offsets tell its transactions apart.
  TransactionClient two_{"two", api::TransactionProtocol::first};
  void open_two() { ASSERT_TRUE(get(node("a"), two_.begin(*a())).ok()); }
};

TEST_F(AbortedRecordsTest, only_the_aborted_records_go_and_all_markers_stay) {
  begin_with_topic();
  open_two();
  send(two_, "before");
  commit(two_);
  open_two();
  send(two_, "lost");
  send(one_, "beside");
  write(at_, {.value = "plain"});
  send(two_, "lost");
  abort(two_);
  commit(one_);
  open_two();
  send(two_, "after");
  commit(two_);
  ASSERT_EQ(known_aborted(), 1u);
  world_.run_for(kSettled);
  const Texts expected{"0 before", "1 commit", "3 beside", "4 plain",
                       "6 abort",  "7 commit", "8 after",  "9 commit"};
  EXPECT_EQ(batches(), expected);
  EXPECT_EQ(known_aborted(), 0u);
  begin();
  EXPECT_EQ(batches(), expected) << "from the store alone, too";
  expect_sound_store();
}

TEST_F(AbortedRecordsTest, ten_thousand_aborts_leave_a_state_as_small_as_before) {
  options_.inline_bytes = Options().inline_bytes;
  rules().requests_per_second = 100'000;
  begin_with_topic();
  write(at_, {.value = "plain"});
  std::size_t most = 0;
  // The two overlap, so every window of a merge ends inside a transaction.
  for (int i = 0; i < 5'000; ++i) {
    send(one_, "lost");
    if (i > 0) abort(two_);
    world_.run_for(10ms);
    open_two();
    send(two_, "lost");
    abort(one_);
    most = std::max(most, known_aborted());
  }
  abort(two_);
  world_.run_for(2 * kSettled);
  EXPECT_LT(most, 1'000u);
  EXPECT_EQ(known_aborted(), 0u);
  EXPECT_LT(state().counts().spans, 20u);
  const Texts left = batches();
  EXPECT_EQ(left.front(), "0 plain");
  const auto count = [&](std::string_view word) {
    return std::ranges::count_if(left, [&](const auto& text) { return text.ends_with(word); });
  };
  EXPECT_EQ(count("abort"), 10'000);
  EXPECT_EQ(count("lost"), 0);
}

TEST_F(AbortedRecordsTest, one_abort_in_a_quiet_partition_is_forgotten) {
  begin_with_topic();
  send(one_, "lost");
  abort(one_);
  world_.run_for(kSettled);
  EXPECT_EQ(batches(), Texts{"1 abort"});
  EXPECT_EQ(known_aborted(), 0u);
}

TEST_F(AbortedRecordsTest, records_that_were_merged_before_the_abort_go_later_and_once) {
  begin_with_topic();
  write(at_, {.value = "plain"});
  for (int i = 0; i < 7; ++i) send(one_, "lost");
  world_.run_for(kSettled);
  ASSERT_EQ(spans().size(), 1u);
  ASSERT_EQ(batches().size(), 8u) << "the transaction is still open";
  abort(one_);
  world_.run_for(kSettled);
  EXPECT_EQ(batches(), (Texts{"0 plain", "7 empty", "8 abort"}));
  EXPECT_EQ(known_aborted(), 0u);
  const std::uint64_t written = counted("weir_merge_written_bytes_total");
  world_.run_for(kSettled);
  EXPECT_EQ(counted("weir_merge_written_bytes_total"), written);
  begin();
  EXPECT_EQ(batches(), (Texts{"0 plain", "7 empty", "8 abort"}));
  expect_sound_store();
}

TEST_F(AbortedRecordsTest, a_large_transaction_across_two_runs_stays_known_with_its_records) {
  rules().merge_leave_bytes = 2'000;
  begin_with_topic();
  for (int i = 0; i < 4; ++i) send(one_, padded("large", 1'200));
  world_.run_for(kSettled);
  send(one_, "large");
  open_two();
  send(two_, "lost");
  abort(two_);
  abort(one_);
  world_.run_for(kSettled);
  EXPECT_EQ(batches(),
            (Texts{"0 large", "1 large", "2 large", "3 large", "4 large", "6 abort", "7 abort"}));
  EXPECT_EQ(known_aborted(), 1u);
  EXPECT_TRUE(state().aborted_at(at_, one_.claim.pair.id, Offset(4)).has_value());
  for (const state::SpanInfo& span : spans()) EXPECT_TRUE(span.object.is_final);
}

TEST_F(AbortedRecordsTest, a_run_that_damage_splits_keeps_the_transaction_around_the_damage) {
  rules().enabled = false;
  begin_with_topic();
  for (const char* value : {"first", "damaged", "last"}) send(one_, value);
  abort(one_);
  send(one_, "lost");
  abort(one_);
  const std::string name = segment_name(spans().at(1).object);
  const std::string whole = text_of(name);
  put(name, std::string(whole.size(), 'x'));
  rules().enabled = true;
  begin();
  world_.run_for(kSettled);
  EXPECT_EQ(known_aborted(), 1u);
  put(name, whole);
  EXPECT_EQ(batches(), (Texts{"0 first", "1 damaged", "2 last", "3 abort", "5 abort"}));
}

TEST_F(AbortedRecordsTest, compressed_regions_lose_them_too_wherever_a_region_ends) {
  rules().merge_region_bytes = 5'000;
  rules().enabled = false;
  begin_with_topic({{"retention.ms", "-1"}, {"weir.storage.compression", "zstd"}});
  write(at_, {.value = padded("plain", 2'000)});
  send(one_, padded("lost", 2'000));
  write(at_, {.value = padded("plain", 4'000)});
  abort(one_);
  rules().enabled = true;
  begin();
  world_.run_for(kSettled);
  EXPECT_EQ(batches(), (Texts{"0 plain", "1 empty", "2 plain", "3 abort"}));
  EXPECT_EQ(known_aborted(), 0u);
  EXPECT_LT(spans().front().bytes, 2'000u);
  expect_sound_store();
}

TEST_F(AbortedRecordsTest, retention_takes_markers_with_their_records_and_not_earlier) {
  begin_with_topic({{"retention.ms", "60000"}});
  send(one_, "lost");
  abort(one_);
  world_.run_for(kSettled);
  send(one_, "kept");
  commit(one_);
  world_.run_for(45s);
  EXPECT_EQ(batches(), (Texts{"1 abort", "2 kept", "3 commit"}));
  world_.run_for(kSettled);
  EXPECT_EQ(batches(), (Texts{"2 kept", "3 commit"}));
  world_.run_for(kSettled);
  EXPECT_EQ(state().partition(at_)->start, Offset(4));
}

}  // namespace
}  // namespace weir::engine
