// InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn and EndTxn, with the real engine.
#include "broker/handlers/testing/transaction_apis.h"

namespace weir::broker::handlers {
namespace {

using InitTransactions = TransactionApis;

TEST_F(InitTransactions, each_new_instance_gets_the_next_epoch_in_every_version) {
  Pair pair = init().pair;
  EXPECT_EQ(pair.epoch, 0);
  for (std::int16_t v = 0; v <= wire::InitProducerIdRequest::kVersionMax; ++v) {
    pair = pair.next();
    EXPECT_EQ(init_as({id_, 60'000}, v).pair, pair);
  }
}

TEST_F(InitTransactions, an_unknown_id_gets_a_new_producer_whatever_pair_it_names) {
  const PairAnswer answer = init({777'777, 3});
  EXPECT_EQ(answer.error, K::none);
  EXPECT_NE(answer.pair.id, 777'777);
  EXPECT_EQ(answer.pair.epoch, 0);
}

TEST_F(InitTransactions, the_current_pair_gets_the_next_epoch_and_so_does_its_repetition) {
  const Pair pair = init().pair;
  EXPECT_EQ(init(pair).pair, pair.next());
  EXPECT_EQ(init(pair).pair, pair.next());
}

TEST_F(InitTransactions, an_older_instance_is_fenced_in_the_code_of_its_version) {
  const Pair old = init().pair;
  const Pair current = init().pair;
  for (const Pair pair : {old, Pair{current.id + 1, current.epoch}}) {
    EXPECT_EQ(init_as({id_, 60'000, pair.id, pair.epoch}, 3).error, K::invalid_producer_epoch);
    const PairAnswer answer = init_as({id_, 60'000, pair.id, pair.epoch}, 4);
    EXPECT_EQ(answer.error, K::producer_fenced);
    EXPECT_EQ(answer.pair, kNoPair);
  }
}

TEST_F(InitTransactions, an_open_transaction_is_aborted_before_the_answer) {
  const Pair first = init().pair;
  ASSERT_EQ(produce(first, 0), K::none);
  const Pair second = init().pair;
  EXPECT_EQ(second, first.next().next());
  EXPECT_EQ(partition().last_stable, Offset(2));
  ASSERT_EQ(produce(second, 0), K::none);
  EXPECT_EQ(init(second).pair, second.next());
  EXPECT_EQ(partition().last_stable, Offset(4));
}

TEST_F(InitTransactions, the_time_out_is_positive_and_within_the_brokers_limit) {
  for (const std::int32_t bad : {INT32_MIN, -1, 0, 900'001})
    EXPECT_EQ(init(kNoPair, bad).error, K::invalid_transaction_timeout);
  EXPECT_EQ(init(kNoPair, 900'000).error, K::none);
  rig_->given["transaction.max.timeout.ms"] = "1000";
  EXPECT_EQ(init(kNoPair, 1'001).error, K::invalid_transaction_timeout);
  EXPECT_EQ(init(kNoPair, 1'000).error, K::none);
  EXPECT_EQ(describe().transaction_timeout_ms, 1'000);
}

TEST_F(InitTransactions, half_a_pair_is_invalid_and_fences_nobody) {
  const Pair pair = init().pair;
  for (const Pair bad : {Pair{pair.id, -1}, Pair{-1, 0}, Pair{-2, -2}, Pair{pair.id, -2}})
    EXPECT_EQ(init(bad).error, K::invalid_request);
  EXPECT_EQ(describe().producer_epoch, pair.epoch);
}

using TransactionalIds = TransactionApis;

TEST_F(TransactionalIds, any_bytes_from_1_to_32767_work_in_all_apis_and_survive_a_restart) {
  for (const std::string& id :
       {std::string("a"), std::string(32'767, 'z'), std::string("\0\n\x1b[2J\x7f\xff", 8)}) {
    id_ = id;
    const Pair pair = init().pair;
    EXPECT_EQ(add(pair, {0}, 0), Errors{K::none});
    EXPECT_EQ(produce(pair, 0, 3), K::none);
    EXPECT_EQ(commit_in(offsets_request(pair, 1), 0), K::none);
    end();
    begin(1s);
    EXPECT_EQ(list({.state_filters = {"Ongoing"}}).transaction_states.at(0).transactional_id, id);
    EXPECT_EQ(finish(pair, kCommit, 0).error, K::none);
    EXPECT_EQ(describe().transaction_state, "CompleteCommit");
  }
}

TEST_F(TransactionalIds, an_empty_one_is_invalid_in_all_apis) {
  const Pair pair = init().pair;
  id_ = "";
  EXPECT_EQ(init().error, K::invalid_request);
  EXPECT_EQ(add(pair, {0}), Errors{K::invalid_request});
  EXPECT_EQ(add_offsets(pair), K::invalid_request);
  EXPECT_EQ(produce(pair, 0), K::invalid_request);
  EXPECT_EQ(commit_in(offsets_request(pair, 1)), K::invalid_request);
  EXPECT_EQ(finish(pair, kAbort).error, K::invalid_request);
  EXPECT_EQ(K(describe().error_code), K::invalid_request);
}

TEST_F(TransactionalIds, an_unknown_one_or_that_of_another_producer_is_a_wrong_mapping) {
  const Pair pair = init().pair;
  ASSERT_EQ(add(pair, {0}), Errors{K::none});
  ASSERT_EQ(init_as({"other", 60'000}).error, K::none);
  for (const char* id : {"unknown", "other"}) {
    id_ = id;
    EXPECT_EQ(add(pair, {0}), Errors{K::invalid_producer_id_mapping});
    EXPECT_EQ(add_offsets(pair), K::invalid_producer_id_mapping);
    for (const std::int16_t v : {kFirst, kSecond})
      EXPECT_EQ(produce(pair, 0, v), K::invalid_producer_id_mapping);
    for (const std::int16_t v : {4, 5}) {
      EXPECT_EQ(commit_in(offsets_request(pair, 1), v), K::invalid_producer_id_mapping);
      EXPECT_EQ(finish(pair, kAbort, v).error, K::invalid_producer_id_mapping);
    }
  }
}

TEST_F(TransactionalIds, any_epoch_but_the_current_one_is_refused_in_the_code_of_each_version) {
  const Pair old = init().pair;
  const Pair current = init().pair;
  ASSERT_EQ(add(current, {0}), Errors{K::none});
  for (const Pair pair : {old, current.next()}) {
    const auto fenced = [](int v) {
      return v < 2 ? K::invalid_producer_epoch : K::producer_fenced;
    };
    for (std::int16_t v = 0; v <= 3; ++v) EXPECT_EQ(add(pair, {0}, v), Errors{fenced(v)});
    for (std::int16_t v = 0; v <= 4; ++v) EXPECT_EQ(add_offsets(pair, v), fenced(v));
    for (std::int16_t v = 0; v <= 5; ++v) EXPECT_EQ(finish(pair, kAbort, v).error, fenced(v));
    for (std::int16_t v = 0; v <= 6; ++v)
      EXPECT_EQ(commit_in(offsets_request(pair, 1), v), K::invalid_producer_epoch);
    for (std::int16_t v = 3; v <= 13; ++v)
      EXPECT_EQ(produce(pair, 0, v), K::invalid_producer_epoch);
  }
  EXPECT_EQ(describe().transaction_state, "Ongoing");
}

class AddPartitions : public TransactionApis {
 protected:
  using Transaction = wire::AddPartitionsToTxnRequest::AddPartitionsToTxnTransaction;

  static Transaction row(std::string id, Pair pair, bool verify_only) {
    return {std::move(id), pair.id, pair.epoch, verify_only, {{"t", {0, 1}}}};
  }
  std::vector<Errors> add_all(std::vector<Transaction> rows, std::int16_t version = 5) {
    const wire::AddPartitionsToTxnRequest request{.transactions = std::move(rows)};
    const auto answer = client_->call<wire::AddPartitionsToTxnResponse>(request, version);
    std::vector<Errors> all;
    for (const auto& result : answer.results_by_transaction)
      all.push_back(errors_in(result.topic_results));
    return all;
  }
  static Errors both(K error) { return {error, error}; }

  const Pair pair_ = init().pair;
};

TEST_F(AddPartitions, the_first_opens_the_transaction_and_later_ones_cost_no_entry) {
  EXPECT_EQ(add(pair_, {0, 1, 0}), both(K::none));
  EXPECT_EQ(describe().transaction_state, "Ongoing");
  const Position opened = engine_->folded();
  EXPECT_EQ(add(pair_, {1}), Errors{K::none});
  EXPECT_EQ(add_offsets(pair_), K::none);
  EXPECT_EQ(engine_->folded(), opened);
}

TEST_F(AddPartitions, one_unknown_partition_keeps_the_others_out) {
  EXPECT_EQ(add(pair_, {0, 2, -1}),
            (Errors{K::operation_not_attempted, K::unknown_topic_or_partition,
                    K::unknown_topic_or_partition}));
  EXPECT_EQ(describe().transaction_state, "Empty");
}

TEST_F(AddPartitions, a_group_opens_the_transaction_too_even_with_an_empty_id) {
  const wire::AddOffsetsToTxnRequest request{id_, pair_.id, pair_.epoch, ""};
  EXPECT_EQ(client_->call<wire::AddOffsetsToTxnResponse>(request, 0).error_code, 0);
  EXPECT_EQ(describe().transaction_state, "Ongoing");
}

TEST_F(AddPartitions, each_transaction_of_a_batch_has_its_own_outcome) {
  const Pair other = init_as({"y", 60'000}).pair;
  EXPECT_EQ(
      add_all({row("x", pair_, false), row("y", other.next(), false), row("z", other, false),
               row("", other, false), row("x", pair_, false)},
              4),
      (std::vector{both(K::none), both(K::producer_fenced), both(K::invalid_producer_id_mapping),
                   both(K::invalid_request), both(K::invalid_request)}));
  EXPECT_EQ(describe().transaction_state, "Ongoing");
}

TEST_F(AddPartitions, verifying_opens_nothing_and_passes_only_partitions_with_records) {
  EXPECT_EQ(add_all({row("x", pair_, true)}).at(0), both(K::transaction_abortable));
  EXPECT_EQ(describe().transaction_state, "Empty");
  ASSERT_EQ(produce(pair_, 0), K::none);
  EXPECT_EQ(add_all({row("x", pair_, true)}).at(0), (Errors{K::none, K::transaction_abortable}));
  EXPECT_EQ(add_all({row("x", pair_.next(), true)}).at(0), both(K::producer_fenced));
  EXPECT_EQ(add_all({row("y", pair_, true)}).at(0), both(K::invalid_producer_id_mapping));
}

TEST_F(AddPartitions, a_batch_of_twenty_thousand_shares_commits_and_gives_its_memory_back) {
  std::vector<Transaction> rows;
  for (int i = 0; i < 20'000; ++i) rows.push_back(row(std::to_string(i), pair_, false));
  rows.push_back(row("x", pair_, false));
  const Position before = engine_->folded();
  const std::vector<Errors> all = add_all(std::move(rows));
  EXPECT_EQ(std::ranges::count(all, both(K::invalid_producer_id_mapping)), 20'000);
  EXPECT_EQ(all.back(), both(K::none));
  EXPECT_LT(engine_->folded().value - before.value, 200u);
  EXPECT_EQ(rig_->memory.work.pool().used(), 0u);
}

class EndTransactions : public TransactionApis {
 protected:
  const Pair pair_ = init().pair;
};

TEST_F(EndTransactions, first_protocol_with_nothing_begun_neither_end_is_valid) {
  EXPECT_EQ(finish(pair_, kCommit, 4).error, K::invalid_txn_state);
  EXPECT_EQ(finish(pair_, kAbort, 4).error, K::invalid_txn_state);
}

TEST_F(EndTransactions, first_protocol_keeps_the_epoch_and_accepts_only_the_same_end_again) {
  for (std::int16_t v = 0; v <= 4; ++v) {
    const bool commit = v % 2 == 0;
    ASSERT_EQ(add(pair_, {0}), Errors{K::none});
    ASSERT_EQ(produce(pair_, v, kFirst), K::none);
    EXPECT_EQ(finish(pair_, commit, v).error, K::none);
    EXPECT_EQ(finish(pair_, commit, v).error, K::none);
    EXPECT_EQ(finish(pair_, !commit, v).error, K::invalid_txn_state);
    EXPECT_EQ(describe().transaction_state, commit ? "CompleteCommit" : "CompleteAbort");
    EXPECT_EQ(partition().last_stable, Offset(2 * (v + 1)));
  }
}

TEST_F(EndTransactions, second_protocol_with_nothing_begun_only_an_abort_is_valid) {
  const PairAnswer refused = finish(pair_, kCommit);
  EXPECT_EQ(refused.error, K::invalid_txn_state);
  EXPECT_EQ(refused.pair, kNoPair);
  EXPECT_EQ(finish(pair_, kAbort).pair, pair_.next());
}

TEST_F(EndTransactions, second_protocol_takes_the_old_epoch_for_a_repetition) {
  Pair pair = pair_;
  for (const bool commit : {kCommit, kAbort}) {
    ASSERT_EQ(produce(pair, 0), K::none);
    EXPECT_EQ(finish(pair, commit).pair, pair.next());
    EXPECT_EQ(finish(pair, commit).pair, pair.next());
    EXPECT_EQ(finish(pair, !commit).error, K::invalid_txn_state);
    pair = pair.next();
    EXPECT_EQ(finish(pair, kCommit).error, K::invalid_txn_state);
  }
  EXPECT_EQ(partition().last_stable, Offset(4));
}

TEST_F(EndTransactions, after_a_time_out_the_client_can_abort_but_not_write_or_commit) {
  ASSERT_EQ(produce(pair_, 0), K::none);
  rig_->world.run_for(62s);
  EXPECT_EQ(describe().transaction_state, "CompleteAbort");
  EXPECT_EQ(produce(pair_, 1), K::invalid_producer_epoch);
  EXPECT_EQ(finish(pair_, kCommit).error, K::invalid_txn_state);
  EXPECT_EQ(finish(pair_, kAbort).pair, pair_.next());
  EXPECT_EQ(init(pair_).pair, pair_.next());
}

TEST_F(EndTransactions, requests_that_are_sent_together_take_effect_in_their_order) {
  client_->send(wire::AddOffsetsToTxnRequest{id_, pair_.id, pair_.epoch, "g"}, 4);
  client_->send(produce_request({batch_of(pair_)}), kFirst);
  client_->send(offsets_request(pair_, 7), 4);
  client_->send(wire::EndTxnRequest{id_, pair_.id, pair_.epoch, kCommit}, 4);
  client_->send(produce_request({batch_of(pair_, 1)}), kFirst);
  for (int i = 0; i < 5; ++i) ASSERT_TRUE(client_->next_frame());
  EXPECT_EQ(partition().end, Offset(2)) << "the record and the marker, but not the late record";
  EXPECT_EQ(fetch_all().groups.at(0).topics.at(0).partitions.at(0).committed_offset, 7);
}

}  // namespace
}  // namespace weir::broker::handlers
