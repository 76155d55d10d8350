// Records in transactions, as Produce takes them and as Fetch and ListOffsets show them.
#include "broker/handlers/testing/transaction_apis.h"
#include "wire/fetch.h"
#include "wire/list_offsets.h"

namespace weir::broker::handlers {
namespace {

class TransactionalProduce : public TransactionApis {
 protected:
  Errors errors_of(const wire::ProduceRequest& request, std::int16_t version = kSecond) {
    Errors errors;
    for (const ProducedRow& row : produce_all(request, version))
      errors.push_back(K(row.error_code));
    return errors;
  }

  const Pair pair_ = init().pair;
};

TEST_F(TransactionalProduce, only_from_version_12_does_a_batch_begin_a_transaction) {
  for (std::int16_t v = 3; v <= 10; ++v) EXPECT_EQ(produce(pair_, 0, v), K::invalid_txn_state);
  EXPECT_EQ(produce(pair_, 0, 11), K::transaction_abortable);
  EXPECT_EQ(describe().transaction_state, "Empty");
  EXPECT_EQ(produce(pair_, 0, 12), K::none);
  EXPECT_EQ(produce(pair_, 1, 13), K::none);
  EXPECT_EQ(describe().transaction_state, "Ongoing");
}

TEST_F(TransactionalProduce, a_batch_without_a_transactional_id_refuses_the_whole_request) {
  wire::ProduceRequest request = produce_request({batch_of(kNoPair), batch_of(pair_)});
  request.transactional_id.reset();
  EXPECT_EQ(errors_of(request), Errors(2, K::transactional_id_authorization_failed));
  EXPECT_EQ(partition().end, Offset(0));
}

TEST_F(TransactionalProduce, two_producers_or_epochs_refuse_the_whole_request) {
  const Pair other = init_as({"y", 60'000}).pair;
  for (const Pair second : {other, pair_.next()})
    EXPECT_EQ(errors_of(produce_request({batch_of(pair_), batch_of(second)})),
              Errors(2, K::invalid_producer_id_mapping));
  EXPECT_EQ(partition(0).end, Offset(0));
  EXPECT_EQ(partition(1).end, Offset(0));
}

TEST_F(TransactionalProduce, a_plain_batch_in_the_same_request_stays_outside_the_transaction) {
  const wire::ProduceRequest request = produce_request({batch_of(pair_), batch_of(kNoPair)});
  EXPECT_EQ(errors_of(request, kFirst), (Errors{K::invalid_txn_state, K::none}));
  EXPECT_EQ(errors_of(request, kSecond), (Errors{K::none, K::none}));
  EXPECT_EQ(partition(0).last_stable, Offset(0));
  EXPECT_EQ(partition(1).last_stable, Offset(2));
}

TEST_F(TransactionalProduce, an_unknown_partition_is_said_before_the_transaction_is_judged) {
  const SharedBytes batch = batch_of(pair_);
  EXPECT_EQ(
      errors_of(produce_request({batch, batch, batch}), 11),
      (Errors{K::transaction_abortable, K::transaction_abortable, K::unknown_topic_or_partition}));
}

TEST_F(TransactionalProduce, a_plain_batch_of_the_producer_is_refused_where_it_has_begun) {
  ASSERT_EQ(produce(pair_, 0), K::none);
  const record::BatchOptions plain;
  EXPECT_EQ(errors_of(produce_request({batch_of(pair_, 1, plain), batch_of(pair_, 0, plain)})),
            (Errors{K::invalid_txn_state, K::none}));
}

TEST_F(TransactionalProduce, a_client_cannot_write_a_marker) {
  ASSERT_EQ(produce(pair_, 0), K::none);
  const record::BatchOptions control{.transactional = true, .control = true};
  EXPECT_EQ(errors_of(produce_request({batch_of(pair_, 1, control)})), Errors{K::invalid_record});
  EXPECT_EQ(partition().end, Offset(1));
}

TEST_F(TransactionalProduce, each_epoch_begins_at_sequence_zero_and_a_repetition_keeps_its_offset) {
  EXPECT_EQ(produce(pair_, 1), K::out_of_order_sequence_number);
  ASSERT_EQ(produce(pair_, 0), K::none);
  ASSERT_EQ(produce(pair_, 1), K::none);
  EXPECT_EQ(produce_all(produce_request({batch_of(pair_, 1)})).at(0).base_offset, 1);
  const Pair next = finish(pair_, kCommit).pair;
  EXPECT_EQ(produce(next, 2), K::out_of_order_sequence_number);
  EXPECT_EQ(produce(next, 0), K::none);
  EXPECT_EQ(partition().end, Offset(4));
}

TEST_F(TransactionalProduce, the_batch_of_a_client_that_has_left_is_dropped) {
  ASSERT_EQ(add(pair_, {0}), Errors{K::none});
  for (const bool leaves : {true, false}) {
    // The batch waits for its predecessor, which arrives on another connection.
    const std::int32_t sequence = leaves ? 1 : 2;
    testing::RawClient early = rig_->connect();
    early.send(produce_request({batch_of(pair_, sequence)}), kSecond);
    rig_->world.run_for(500ms);
    if (leaves) early.close();
    rig_->world.run_for(500ms);
    ASSERT_EQ(produce(pair_, sequence - 1), K::none);
    rig_->world.run_for(500ms);
    EXPECT_EQ(partition().end, Offset(leaves ? 1 : 3));
  }
}

class CommittedReads : public TransactionalProduce {
 protected:
  /// A plain record with timestamp 1,000 is followed by an open transaction's with 2,000.
  CommittedReads() {
    EXPECT_EQ(produce(kNoPair, 0), K::none);
    EXPECT_EQ(produce(pair_, 0), K::none);
  }

  static wire::FetchRequest fetch_request(std::int64_t offset) {
    return {.isolation_level = 1,
            .topics = {{.topic = "t",
                        .partitions = {{.fetch_offset = offset, .partition_max_bytes = 10'000}}}}};
  }
  wire::FetchResponse::PartitionData fetch(const wire::FetchRequest& request) {
    return client_->call<wire::FetchResponse>(request, 12).responses.at(0).partitions.at(0);
  }
  std::pair<std::int64_t, std::int64_t> offset_at(std::int64_t timestamp, bool committed) {
    const wire::ListOffsetsRequest request{.isolation_level = committed,
                                           .topics = {{"t", {{.timestamp = timestamp}}}}};
    const auto answer = client_->call<wire::ListOffsetsResponse>(request, 7);
    const auto& row = answer.topics.at(0).partitions.at(0);
    return {row.offset, row.timestamp};
  }
};

TEST_F(CommittedReads, a_fetch_ends_at_the_last_stable_offset_unless_it_reads_uncommitted) {
  wire::FetchRequest request = fetch_request(0);
  const auto committed = fetch(request);
  EXPECT_EQ(committed.last_stable_offset, 1);
  EXPECT_EQ(committed.high_watermark, 2);
  EXPECT_EQ(committed.records.value().size(), batch_of(kNoPair).size());
  EXPECT_TRUE(committed.aborted_transactions.value().empty());
  request.isolation_level = 0;
  EXPECT_EQ(fetch(request).records.value().size(), 2 * batch_of(kNoPair).size());
}

TEST_F(CommittedReads, an_aborted_transaction_is_listed_only_for_read_committed) {
  ASSERT_EQ(finish(pair_, kAbort).error, K::none);
  wire::FetchRequest request = fetch_request(0);
  const auto aborted = fetch(request).aborted_transactions.value();
  ASSERT_EQ(aborted.size(), 1u);
  EXPECT_EQ(aborted[0].producer_id, pair_.id);
  EXPECT_EQ(aborted[0].first_offset, 1);
  request.isolation_level = 0;
  EXPECT_FALSE(fetch(request).aborted_transactions.has_value());
}

TEST_F(CommittedReads, a_fetch_at_the_last_stable_offset_waits_for_the_end) {
  testing::RawClient reader = rig_->connect();
  wire::FetchRequest request = fetch_request(1);
  request.min_bytes = 1;
  request.max_wait_ms = 50'000;
  reader.send(request, 12);
  EXPECT_FALSE(reader.next_frame(5s));
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  EXPECT_TRUE(reader.next_frame(1s));
}

TEST_F(CommittedReads, list_offsets_names_nothing_from_the_last_stable_offset_on) {
  using Found = std::pair<std::int64_t, std::int64_t>;
  EXPECT_EQ(offset_at(-1, true), Found(1, -1));
  EXPECT_EQ(offset_at(-1, false), Found(2, -1));
  EXPECT_EQ(offset_at(1'000, true), Found(0, 1'000));
  for (const std::int64_t timestamp : {1'001, -3}) {
    EXPECT_EQ(offset_at(timestamp, true), Found(-1, -1));
    EXPECT_EQ(offset_at(timestamp, false), Found(1, 2'000));
  }
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  EXPECT_EQ(offset_at(-1, true), Found(3, -1));
  EXPECT_EQ(offset_at(-3, true), Found(1, 2'000));
}

TEST_F(CommittedReads, a_session_hears_of_a_new_last_stable_offset) {
  wire::FetchRequest request = fetch_request(1);
  request.session_epoch = 0;
  const auto first = client_->call<wire::FetchResponse>(request, 12);
  request = {.isolation_level = 1, .session_id = first.session_id, .session_epoch = 1};
  EXPECT_TRUE(client_->call<wire::FetchResponse>(request, 12).responses.empty());
  ASSERT_EQ(finish(pair_, kCommit).error, K::none);
  request.session_epoch = 2;
  EXPECT_EQ(fetch(request).last_stable_offset, 3);
}

}  // namespace
}  // namespace weir::broker::handlers
