// Ids, pairs and the ends of transactions in the fold.
#include <gtest/gtest.h>

#include "state/commands/delete_topics.h"
#include "state/commands/expire_producers.h"
#include "state/commands/expire_transactional_ids.h"
#include "state/testing/transaction_rig.h"

namespace weir::state {
namespace {

using api::Refusal;
using api::TransactionState;
using Pair = api::ProducerPair;

Pair next(Pair pair, int steps = 1) {
  return {pair.id, ProducerEpoch(narrow<std::int16_t>(pair.epoch.value + steps))};
}

class Transactions : public ::testing::Test, public testing::TransactionRig {
 protected:
  void TearDown() override { EXPECT_TRUE(loads_alike()); }
  Pair pair_ = init();
};

// --- the table of EndTransaction ---

enum class Stands : std::uint8_t { open, committed, aborted, initialised };
enum class Names : std::uint8_t { current, previous, older };

struct Case {
  Names names;
  Stands stands;
  EndedBy by;
  bool commit;
  Refusal refusal;
  int epochs_more;
};

TEST(TransactionEnds, follow_the_table) {
  using enum EndedBy;
  using enum Names;
  using enum Stands;
  constexpr Refusal kOk = Refusal::none, kState = Refusal::invalid_transaction_state,
                    kFenced = Refusal::invalid_producer_epoch, kNothing = Refusal::not_found;
  const std::vector<Case> cases = {
      {current, open, first_protocol, true, kOk, 0},
      {current, open, first_protocol, false, kOk, 0},
      {current, open, second_protocol, true, kOk, 1},
      {current, open, second_protocol, false, kOk, 1},
      {current, open, broker, false, kOk, 1},
      {current, open, broker, true, Refusal::malformed, 0},
      {current, committed, first_protocol, true, kOk, 0},
      {current, committed, first_protocol, false, kState, 0},
      {current, aborted, first_protocol, false, kOk, 0},
      {current, aborted, first_protocol, true, kState, 0},
      {current, initialised, first_protocol, false, kState, 0},
      {current, committed, second_protocol, true, kState, 0},
      {current, committed, second_protocol, false, kOk, 1},
      {current, initialised, second_protocol, false, kOk, 1},
      {current, committed, broker, false, kNothing, 0},
      {previous, committed, first_protocol, true, kFenced, 0},
      {previous, committed, second_protocol, true, kOk, 0},
      {previous, committed, second_protocol, false, kState, 0},
      {previous, aborted, second_protocol, false, kOk, 0},
      {previous, aborted, second_protocol, true, kState, 0},
      {previous, initialised, second_protocol, false, kState, 0},
      {previous, open, second_protocol, true, kOk, 0},
      {previous, open, second_protocol, false, kState, 0},
      {previous, open, broker, false, kNothing, 0},
      {older, committed, first_protocol, true, kFenced, 0},
      {older, committed, second_protocol, true, kFenced, 0},
      {older, open, broker, false, kNothing, 0},
  };
  for (const Case& one : cases) {
    SCOPED_TRACE(&one - cases.data());
    testing::TransactionRig rig;
    Pair pair = rig.init(rig.init());
    rig.write(pair, 0);
    pair = rig.pair_in(rig.end(pair, one.stands != aborted));
    if (one.stands == open) rig.write(pair, 0);
    if (one.stands == initialised) pair = rig.init(pair);
    const Offset end = rig.info(0).end;

    const CommandOutcome outcome =
        rig.end(next(pair, -std::to_underlying(one.names)), one.commit, one.by);
    EXPECT_EQ(outcome.refusal, one.refusal);
    EXPECT_EQ(rig.id().current, next(pair, one.epochs_more));
    if (one.refusal == kOk) EXPECT_EQ(rig.pair_in(outcome), rig.id().current);
    const bool ends = one.names == current && one.stands == open && one.refusal == kOk;
    EXPECT_EQ(rig.id().open, one.stands == open && !ends);
    EXPECT_EQ(rig.info(0).end.value, end.value + (ends ? 1 : 0));
    EXPECT_TRUE(rig.loads_alike());
  }
}

TEST_F(Transactions, the_last_stable_offset_is_the_first_record_of_the_oldest_open_one) {
  cluster.append({testing::plain_span(topic, 0, 2)});
  write(pair_, 0);
  name = "other";
  const Pair other = init();
  write(other, 0);
  write(pair_, 0, 1);
  EXPECT_EQ(info(0).last_stable, Offset(2));
  EXPECT_EQ(state().producers(at(0)).at(1).transaction_first, Offset(3));
  name = "id";
  end(pair_, true);
  EXPECT_EQ(info(0).last_stable, Offset(3));
  name = "other";
  end(other, false);
  EXPECT_EQ(info(0).last_stable, Offset(7));
}

TEST_F(Transactions, a_missing_marker_refuses_the_end) {
  write(pair_, 0);
  const auto early = end_command(pair_, true);
  write(pair_, 1);
  EXPECT_EQ(end(early).refusal, Refusal::guard_mismatch);
  EXPECT_EQ(info(0).end, Offset(1));
  EXPECT_TRUE(id().open);
}

TEST_F(Transactions, markers_that_are_not_single_sorted_records_are_malformed) {
  write(pair_, 0);
  auto command = end_command(pair_, true);
  const NewSpan marker{.at = at(0), .bytes = 1, .records = 1, .batches = 1};
  for (const std::vector<NewSpan>& bad :
       {std::vector{marker, marker},
        std::vector{NewSpan{.at = at(0), .bytes = 1, .records = 2, .batches = 1}},
        std::vector{NewSpan{.at = at(0), .bytes = 1'000, .records = 1, .batches = 1}}}) {
    command.columns = encode_spans(bad);
    EXPECT_EQ(end(command).refusal, Refusal::malformed);
  }
}

TEST_F(Transactions, a_deleted_topic_hinders_no_end) {
  write(pair_, 0);
  const auto command = end_command(pair_, false);
  cluster.propose(command::DeleteTopics{{topic}});
  const CommandOutcome outcome = end(command);
  EXPECT_EQ(pair_in(outcome), next(pair_));
  EXPECT_EQ(outcome.items.at(2).refusal, Refusal::not_found);
  EXPECT_EQ(state().counts().aborted_ranges + state().counts().inline_objects, 0u);
}

TEST_F(Transactions, each_command_may_be_folded_twice) {
  const auto bump = init_command(pair_);
  EXPECT_EQ(pair_in(cluster.propose(bump)), next(pair_));
  EXPECT_EQ(pair_in(cluster.propose(bump)), next(pair_));
  const Pair pair = next(pair_);
  const auto opening = begin_command(pair);
  cluster.propose(opening);
  const Position began = id().began;
  EXPECT_EQ(cluster.propose(opening).refusal, Refusal::none);
  EXPECT_EQ(id().began, began);
  write(pair, 0, 0, transaction_begun_at(began));
  const auto ending = end_command(pair, true, EndedBy::first_protocol);
  EXPECT_EQ(pair_in(end(ending)), pair);
  EXPECT_EQ(pair_in(end(ending)), pair);
  EXPECT_EQ(info(0).end, Offset(2));
  EXPECT_EQ(cluster.propose(opening).refusal, Refusal::guard_mismatch);
  EXPECT_FALSE(id().open);
}

TEST_F(Transactions, epoch_32766_is_followed_by_a_new_producer_id) {
  Tables& tables = state().tables();
  tables.transactions.edit(tables.ledger, id(), [](TransactionalId& changed) {
    changed.current.epoch = ProducerEpoch(kTransactionEpochMax);
  });
  const Pair last = id().current;
  write(last, 0);
  const Pair fresh = pair_in(end(last, true));
  EXPECT_NE(fresh.id, last.id);
  EXPECT_EQ(fresh.epoch, ProducerEpoch(0));
  EXPECT_EQ(pair_in(end(last, true)), fresh);
  EXPECT_EQ(init(last), fresh);
  EXPECT_EQ(write(last, 0, 1).refusal, Refusal::unknown_transactional_id);
  EXPECT_EQ(write(fresh, 0).refusal, Refusal::none);
}

// --- InitTransactionalId ---

TEST_F(Transactions, a_late_init_does_not_fence_its_own_client) {
  const auto hung = init_command();
  const Pair pair = init();
  EXPECT_EQ(cluster.propose(hung).refusal, Refusal::guard_mismatch);
  EXPECT_EQ(id().current, pair);
}

TEST_F(Transactions, a_zombie_never_learns_the_new_epoch) {
  write(pair_, 0);
  EXPECT_EQ(cluster.propose(init_command()).refusal, Refusal::guard_mismatch);
  end(pair_, false, EndedBy::broker);
  EXPECT_EQ(init(), next(pair_, 2));
  for (const Pair old : {pair_, next(pair_)}) {
    EXPECT_EQ(cluster.propose(init_command(old)).refusal, Refusal::invalid_producer_epoch);
    EXPECT_EQ(end(old, false).refusal, Refusal::invalid_producer_epoch);
    EXPECT_EQ(cluster.propose(begin_command(old)).refusal, Refusal::invalid_producer_epoch);
    EXPECT_EQ(write(old, 1).refusal, Refusal::invalid_producer_epoch);
    EXPECT_EQ(write(old, 1, 0, kNoTransaction).refusal, Refusal::invalid_producer_epoch);
  }
}

TEST_F(Transactions, ids_have_from_1_to_32767_bytes) {
  name = std::string(api::kTransactionalIdBytesMax, 'x');
  EXPECT_TRUE(init().is_set());
  name = "";
  EXPECT_EQ(cluster.propose(init_command()).refusal, Refusal::malformed);
}

TEST(TransactionsAtLevel1, are_as_unknown_as_to_an_older_program) {
  testing::Cluster cluster{FeatureLevel(1)};
  const command::InitTransactionalId command{.transactional_id = "id", .timeout_ms = 1};
  EXPECT_EQ(cluster.propose(command).refusal, Refusal::unsupported_level);
}

// --- writes ---

TEST_F(Transactions, a_refused_run_begins_nothing) {
  EXPECT_EQ(write(pair_, 0, 5).refusal, Refusal::out_of_order_sequence);
  EXPECT_EQ(write(next(pair_), 0).refusal, Refusal::invalid_producer_epoch);
  EXPECT_EQ(write({ProducerId(99), ProducerEpoch(0)}, 0).refusal,
            Refusal::unknown_transactional_id);
  EXPECT_FALSE(id().open);
}

TEST_F(Transactions, a_plain_run_cannot_enter_its_producers_transaction) {
  write(pair_, 0);
  EXPECT_EQ(write(pair_, 0, 1, kNoTransaction).refusal, Refusal::invalid_transaction_state);
  EXPECT_EQ(write(pair_, 1, 0, kNoTransaction).refusal, Refusal::none);
  EXPECT_EQ(info(1).last_stable, Offset(1));
}

TEST_F(Transactions, a_run_is_never_taken_for_a_repeat_of_records_outside_its_transaction) {
  write(pair_, 0, 0, kNoTransaction);
  EXPECT_EQ(write(pair_, 0, 0).refusal, Refusal::out_of_order_sequence);
  const std::uint64_t aborted = begin(pair_);
  EXPECT_EQ(write(pair_, 0, 1, aborted).refusal, Refusal::none);
  EXPECT_EQ(write(pair_, 0, 0, aborted).refusal, Refusal::out_of_order_sequence);
  end(pair_, false, EndedBy::first_protocol);
  EXPECT_EQ(write(pair_, 0, 1, begin(pair_)).refusal, Refusal::out_of_order_sequence);
}

TEST_F(Transactions, late_commands_of_the_first_protocol_do_not_touch_the_next_transaction) {
  const std::uint64_t first = begin(pair_);
  const auto commit = end_command(pair_, true, EndedBy::first_protocol);
  const auto time_out = end_command(pair_, false, EndedBy::broker);
  end(commit);
  EXPECT_EQ(write(pair_, 0, 0, first).refusal, Refusal::not_in_transaction);
  EXPECT_FALSE(id().open);
  const std::uint64_t second = begin(pair_);
  EXPECT_EQ(write(pair_, 0, 0, first).refusal, Refusal::not_in_transaction);
  EXPECT_EQ(end(commit).refusal, Refusal::guard_mismatch);
  EXPECT_EQ(end(time_out).refusal, Refusal::guard_mismatch);
  EXPECT_EQ(write(pair_, 0, 0, second).refusal, Refusal::none);
}

TEST_F(Transactions, sequences_go_on_in_the_first_protocol_and_begin_anew_in_the_second) {
  write(pair_, 0, 0, begin(pair_));
  end(pair_, true, EndedBy::first_protocol);
  EXPECT_EQ(write(pair_, 0, 1, begin(pair_)), (ItemOutcome{Refusal::none, 2}));
  end(pair_, true);
  EXPECT_EQ(state().counts().producers, 0u);
  EXPECT_EQ(write(next(pair_), 0), (ItemOutcome{Refusal::none, 4}));
  EXPECT_EQ(write(next(pair_), 0), (ItemOutcome{Refusal::duplicate, 4}));
}

// --- limits and forgetting ---

TEST_F(Transactions, partitions_and_open_transactions_are_limited) {
  Tables& tables = state().tables();
  tables.open_partitions.rows_per_producer_max = 2;
  tables.open_partitions.rows_max = 3;
  tables.transactions.open_max = 2;
  write(pair_, 0);
  write(pair_, 1);
  EXPECT_EQ(write(pair_, 2).refusal, Refusal::transaction_too_large);
  EXPECT_EQ(write(pair_, 1, 1).refusal, Refusal::none);
  name = "second";
  const Pair second = init();
  EXPECT_EQ(write(second, 0).refusal, Refusal::none);
  EXPECT_EQ(write(second, 1).refusal, Refusal::transaction_too_large);
  name = "third";
  EXPECT_EQ(cluster.propose(begin_command(init())).refusal, Refusal::transaction_too_large);
}

TEST_F(Transactions, a_new_id_displaces_the_longest_unchanged_but_never_an_open_one) {
  state().tables().transactions.ids_max = 3;
  write(pair_, 0);
  for (const char* other : {"b", "c", "b", "d"}) {
    name = other;
    init();
  }
  const TransactionTable& ids = state().transactions();
  EXPECT_TRUE(ids.find("id") && ids.find("b") && !ids.find("c") && ids.find("d"));
  write(ids.find("b")->current, 0);
  write(ids.find("d")->current, 0);
  name = "e";
  EXPECT_EQ(cluster.propose(init_command()).refusal, Refusal::limit_reached);
}

TEST_F(Transactions, an_id_expires_only_if_it_is_idle_and_unchanged) {
  const auto expire = [&](Position changed) {
    const command::ExpireTransactionalIds command{
        {{pair_.id.value, narrow<std::int64_t>(changed.value)}}};
    return cluster.propose(command).items.at(0).refusal;
  };
  const Position initialised = id().changed;
  write(pair_, 0);
  EXPECT_EQ(expire(id().changed), Refusal::guard_mismatch);
  end(pair_, true);
  EXPECT_EQ(expire(initialised), Refusal::guard_mismatch);
  EXPECT_EQ(expire(id().changed), Refusal::none);
  EXPECT_EQ(end(next(pair_), false).refusal, Refusal::unknown_transactional_id);
  EXPECT_NE(init(next(pair_)).id, pair_.id);
}

TEST_F(Transactions, a_producer_with_an_open_transaction_is_never_forgotten) {
  write(pair_, 0);
  const command::ExpireProducers expire{
      {{pair_.id.value, narrow<std::int64_t>(state().position()->value)}}};
  EXPECT_EQ(cluster.propose(expire).items.at(0).refusal, Refusal::guard_mismatch);
  state().tables().producers.pairs_max = 2;
  for (int other = 100; other < 110; ++other)
    cluster.append({testing::run_span(topic, 1, 1, testing::run_of(other, 0, 0))});
  EXPECT_EQ(state().counts().producers, 2u);
  EXPECT_EQ(write(pair_, 0), (ItemOutcome{Refusal::duplicate, 0}));
}

}  // namespace
}  // namespace weir::state
