// Each violation that the history and the verdicts know is found, and right behaviour gives none.
#include "tests/sim/transactions/history.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/sim/transactions/verdicts.h"

namespace weir::sim {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::StartsWith;
using Stage = Transaction::Stage;

TopicId topic_numbered(std::uint8_t number) {
  TopicId id;
  id.bytes[0] = number;
  return id;
}

/// The test writes the logs by hand, as a cluster might, and one consumer reads all of them.
struct Transactions : ::testing::Test {
  const ApplicationTopics topics{topic_numbered(1), topic_numbered(2), topic_numbered(3),
                                 topic_numbered(4)};
  const PartitionRef ledger_a{topics.ledger, PartitionIndex(0)};
  const PartitionRef ledger_b{topics.ledger, PartitionIndex(1)};
  const PartitionRef balances{topics.balances, PartitionIndex(0)};
  const PartitionRef lists_a{topics.lists, PartitionIndex(0)};
  const PartitionRef lists_b{topics.lists, PartitionIndex(1)};
  const PartitionRef copies{topics.copies, PartitionIndex(0)};
  Checker checker;
  History history{checker};
  std::map<PartitionRef, CommittedPoll> logs;

  void SetUp() override {
    history.set_compacted(topics.balances);
    for (const PartitionRef& at : {ledger_a, ledger_b, balances, lists_a, lists_b, copies})
      logs[at] = {at, Offset(0), Offset(0), Offset(0), {}, {}};
  }
  Offset take_offset(PartitionRef at) {
    CommittedPoll& log = logs.at(at);
    log.last_stable = log.next.next();
    return std::exchange(log.next, log.last_stable);
  }
  TransactionNumber begin(const std::string& id) { return history.began(id, ProducerId(id[0])); }
  ProducerId producer_of(TransactionNumber number) {
    return history.transactions()[number].producer;
  }
  RecordName write(TransactionNumber number, const Write& what) {
    const RecordName name = history.wrote(number, what);
    const Offset offset = take_offset(what.at);
    history.acknowledged(name, offset);
    logs.at(what.at).records.push_back({what, offset, producer_of(number), name});
    return name;
  }
  void mark(TransactionNumber number, std::initializer_list<PartitionRef> partitions) {
    history.commit_asked(number);
    for (const PartitionRef& at : partitions)
      logs.at(at).commits.push_back({take_offset(at), producer_of(number)});
  }
  void commit(TransactionNumber number, std::initializer_list<PartitionRef> partitions) {
    mark(number, partitions);
    history.told(number, Stage::committed);
  }
  /// The consumer will not get the newest record of the partition.
  void hide(PartitionRef at) { logs.at(at).records.pop_back(); }
  Cut all_stable() {
    Cut cut;
    for (const auto& [at, log] : logs) cut.partitions[at] = {log.next, log.next};
    return cut;
  }
  using Verdict = void(const History&, const ApplicationTopics&, Checker&);
  std::vector<Violation> judge(Verdict* verdict = nullptr) {
    for (const auto& [at, log] : logs) history.polled(log);
    history.finish();
    if (verdict) verdict(history, topics, checker);
    std::vector<Violation> kinds;
    kinds.reserve(checker.findings().size());
    for (const Finding& finding : checker.findings()) kinds.push_back(finding.kind);
    return kinds;
  }
  TransactionNumber transfer(std::int64_t amount, std::int64_t balance) {
    const TransactionNumber number = begin("t");
    write(number, {ledger_a, 0, -amount});
    write(number, {ledger_b, 1, amount});
    write(number, {balances, 0, -balance});
    write(number, {balances, 1, balance});
    return number;
  }
  void copy(std::initializer_list<std::int64_t> offsets) {
    const TransactionNumber number = begin("c");
    for (const std::int64_t offset : offsets) write(number, {copies, 0, offset});
    commit(number, {copies});
  }
  void write_input() {
    const TransactionNumber number = begin("t");
    write(number, {ledger_a, 0, 0});
    commit(number, {ledger_a});
  }
};

TEST_F(Transactions, transfers_may_be_compacted_and_have_either_unknown_outcome) {
  commit(transfer(5, 5), {ledger_a, ledger_b});
  hide(balances);
  history.cut(all_stable());
  mark(transfer(1, 6), {ledger_a, ledger_b});
  history.commit_asked(transfer(2, 8));
  for (const PartitionRef& at : {ledger_a, ledger_b, balances, balances}) hide(at);
  EXPECT_THAT(judge(check_transfers), IsEmpty());
}

TEST_F(Transactions, a_record_that_nobody_asked_to_commit_is_a_dirty_read) {
  write(begin("t"), {ledger_a, 0, 0});
  EXPECT_THAT(judge(), ElementsAre(Violation::dirty_read));
}

TEST_F(Transactions, an_aborted_record_may_not_be_read) {
  const TransactionNumber number = transfer(1, 1);
  history.told(number, Stage::aborted);
  EXPECT_THAT(judge(), Contains(Violation::aborted_read));
}

TEST_F(Transactions, the_newest_committed_value_of_a_compacted_key_may_not_go) {
  commit(transfer(1, 1), {ledger_a, ledger_b});
  hide(balances);
  EXPECT_THAT(judge(), ElementsAre(Violation::lost));
}

TEST_F(Transactions, an_unknown_outcome_is_all_or_nothing) {
  mark(transfer(1, 1), {ledger_a, ledger_b});
  hide(ledger_b);
  EXPECT_THAT(judge(), ElementsAre(Violation::torn_transaction));
}

TEST_F(Transactions, a_record_may_not_be_stored_twice) {
  write_input();
  CommittedPoll::Record again = logs.at(ledger_a).records.back();
  again.offset = take_offset(ledger_a);
  logs.at(ledger_a).records.push_back(again);
  EXPECT_THAT(judge(), ElementsAre(Violation::duplicate));
}

TEST_F(Transactions, a_cut_between_two_markers_tears_the_transaction_and_the_sum) {
  const TransactionNumber number = transfer(1, 1);
  mark(number, {ledger_a});
  history.cut(all_stable());
  commit(number, {ledger_b});
  EXPECT_THAT(judge(check_transfers),
              ElementsAre(Violation::torn_transaction, Violation::wrong_sum));
}

TEST_F(Transactions, the_last_stable_offset_may_not_pass_an_open_transaction) {
  const TransactionNumber number = transfer(1, 1);
  history.cut(all_stable());
  commit(number, {ledger_a, ledger_b});
  EXPECT_THAT(judge(), Contains(Violation::wrong_last_stable));
}

TEST_F(Transactions, the_last_stable_offset_may_not_stay_at_an_ended_transaction) {
  write_input();
  Cut cut = all_stable();
  cut.partitions.at(ledger_a).last_stable = Offset(0);
  history.cut(cut);
  EXPECT_THAT(judge(), ElementsAre(Violation::wrong_last_stable));
}

TEST_F(Transactions, a_barrier_shows_an_acknowledged_commit) {
  Cut cut = all_stable();
  write_input();
  cut.after = history.now();
  history.cut(cut);
  EXPECT_THAT(judge(), ElementsAre(Violation::stale_end));
}

TEST_F(Transactions, a_balance_that_missed_a_transfer_is_found) {
  commit(transfer(5, 5), {ledger_a, ledger_b});
  commit(transfer(1, 1), {ledger_a, ledger_b});
  EXPECT_THAT(judge(check_transfers), Contains(Violation::wrong_sum));
}

TEST_F(Transactions, records_in_opposite_orders_are_no_cycle) {
  const TransactionNumber one = begin("a"), other = begin("b");
  write(one, {lists_a, 0, 0});
  write(other, {lists_a, 0, 0});
  write(other, {lists_b, 1, 0});
  write(one, {lists_b, 1, 0});
  commit(one, {lists_a, lists_b});
  commit(other, {lists_a, lists_b});
  EXPECT_THAT(judge(check_lists), IsEmpty());
}

TEST_F(Transactions, markers_in_opposite_orders_are_g0) {
  const TransactionNumber one = begin("a"), other = begin("b");
  for (const TransactionNumber number : {one, other}) {
    write(number, {lists_a, 0, 0});
    write(number, {lists_b, 1, 0});
  }
  mark(one, {lists_a});
  commit(other, {lists_a, lists_b});
  commit(one, {lists_b});
  ASSERT_THAT(judge(check_lists), ElementsAre(Violation::cycle));
  EXPECT_EQ(checker.findings().front().text, "G0: 0 1");
}

TEST_F(Transactions, a_list_with_an_aborted_append_is_g1a) {
  const RecordName append = write(begin("a"), {lists_a, 0, 0});
  hide(lists_a);
  history.read(begin("b"), {0, {append}});
  ASSERT_THAT(judge(check_lists), ElementsAre(Violation::aborted_read));
  EXPECT_THAT(checker.findings().front().text, StartsWith("G1a"));
}

TEST_F(Transactions, a_list_with_half_a_transaction_is_g1b) {
  const TransactionNumber number = begin("a");
  const RecordName first = write(number, {lists_a, 0, 0});
  write(number, {lists_a, 0, 0});
  commit(number, {lists_a});
  history.read(begin("b"), {0, {first}});
  ASSERT_THAT(judge(check_lists), ElementsAre(Violation::torn_transaction));
  EXPECT_THAT(checker.findings().front().text, StartsWith("G1b"));
}

TEST_F(Transactions, reading_from_a_later_writer_is_g1c) {
  const TransactionNumber one = begin("a"), other = begin("b");
  write(one, {lists_a, 0, 0});
  write(other, {lists_a, 0, 0});
  history.read(one, {1, {write(other, {lists_b, 1, 0})}});
  commit(one, {lists_a});
  commit(other, {lists_a, lists_b});
  ASSERT_THAT(judge(check_lists), ElementsAre(Violation::cycle));
  EXPECT_EQ(checker.findings().front().text, "G1c: 0 1");
}

TEST_F(Transactions, each_input_has_exactly_one_copy) {
  for (int i = 0; i < 3; ++i) write_input();
  copy({0, 2, 2, 3});
  EXPECT_THAT(judge(check_copies), ElementsAre(Violation::committed_twice, Violation::skipped_work,
                                               Violation::aborted_read));
}

TEST_F(Transactions, an_offset_is_not_visible_before_its_copies) {
  write_input();
  Cut cut = all_stable();
  cut.partitions.at(ledger_a).copied = Offset(2);
  history.cut(cut);
  copy({0});
  EXPECT_THAT(judge(check_copies), ElementsAre(Violation::torn_output));
}

}  // namespace
}  // namespace weir::sim
