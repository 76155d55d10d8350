// Transactions as the client speaks them, against a coordinator that fails on demand.
#include <gtest/gtest.h>

#include "client/blockers.h"
#include "client/broker_for_test.h"
#include "client/producer.h"
#include "record/marker.h"

namespace weir::client {
namespace {

class ClientTransactions : public testing::Test {
 protected:
  ClientTransactions() { broker_.add_topic("t", 2); }
  ~ClientTransactions() override { EXPECT_TRUE(run(stop())); }
  rt::Task<bool> stop() {
    co_await producer_.close();
    co_await cluster_.close();
    co_return true;
  }
  template <class T>
  T run(rt::Task<T> task) {
    std::optional<T> result;
    client_.spawn(store(std::move(task), result));
    EXPECT_TRUE(world_.run_while([&] { return !result.has_value(); }, 600s));
    return std::move(result.value());
  }
  template <class T>
  static rt::Task<void> store(rt::Task<T> task, std::optional<T>& result) {
    result.emplace(co_await std::move(task));
  }
  Result<void> send(std::int32_t partition = 0) {
    return run(producer_.send("t", {.value = "v", .partition = PartitionIndex(partition)}));
  }
  void commit_one() {
    ASSERT_TRUE(send());
    ASSERT_TRUE(run(producer_.commit_transaction()));
  }
  /// Returns the epoch and the first sequence of each batch in partition 0.
  std::string numbers() {
    std::string text;
    for (const SharedBytes& bytes : broker_.topics["t"].partitions[0].batches) {
      const auto batch = record::BatchView::front_of(bytes.view());
      EXPECT_TRUE(batch->transactional());
      text += std::to_string(batch->producer_epoch().value) + "/" +
              std::to_string(batch->base_sequence()) + " ";
    }
    return text;
  }

  rt::sim::SimWorld world_{5};
  rt::sim::SimNode& broker_node_ = world_.start_node({.host = "broker"});
  rt::sim::SimNode& client_ = world_.start_node({.host = "client"});
  TestBroker& broker_ = broker_node_.make<TestBroker>(broker_node_, "broker");
  TestTransactions& coordinator_ = broker_.transactions;
  Cluster cluster_{
      client_.loop(), client_.network(), client_.random(), {.bootstrap = {{"broker", 9092}}}};
  Producer producer_{cluster_, client_.random(), {.transactions = TransactionOptions{.id = "x"}}};
};

TEST_F(ClientTransactions, the_first_protocol_adds_partitions_at_once_and_keeps_its_sequences) {
  ASSERT_TRUE(send(1));
  commit_one();
  commit_one();
  EXPECT_EQ(coordinator_.heard,
            "init, add 2, produce v11, produce v11, commit v4, add 1, produce v11, commit v4");
  EXPECT_EQ(numbers(), "0/0 0/1 ");
}

TEST_F(ClientTransactions, the_second_protocol_adds_nothing_and_begins_each_epoch_at_0) {
  coordinator_.features = {{"transaction.version", 2}};
  commit_one();
  commit_one();
  EXPECT_EQ(coordinator_.heard, "init, produce v12, commit v5, produce v12, commit v5");
  EXPECT_EQ(numbers(), "0/0 1/0 ");
}

TEST_F(ClientTransactions, an_empty_transaction_costs_no_request) {
  ASSERT_TRUE(run(producer_.init()));
  EXPECT_TRUE(run(producer_.commit_transaction()));
  EXPECT_TRUE(run(producer_.abort_transaction()));
  EXPECT_EQ(coordinator_.heard, "init");
}

TEST_F(ClientTransactions, every_call_outlasts_a_coordinator_that_is_away_or_busy) {
  coordinator_.refusals = {14, 15, 16, 51, 0, 14, 15, 16, 51, 0, 14, 15, 16, 51};
  commit_one();
  EXPECT_TRUE(coordinator_.refusals.empty());
  EXPECT_EQ(broker_.groups.lookups, 10) << "a busy coordinator is not looked for again";
}

TEST_F(ClientTransactions, a_transaction_that_lost_a_batch_can_only_be_aborted) {
  broker_.refuse_produce = {wire::code(KafkaError::invalid_record)};
  ASSERT_TRUE(send());
  EXPECT_FALSE(run(producer_.flush()));
  EXPECT_FALSE(send(1));
  EXPECT_FALSE(run(producer_.commit_transaction()));
  ASSERT_TRUE(run(producer_.abort_transaction()));
  commit_one();
  EXPECT_EQ(coordinator_.heard,
            "init, add 1, produce v11, new epoch, add 1, produce v11, commit v4");
  EXPECT_EQ(numbers(), "1/0 ");
}

TEST_F(ClientTransactions, no_record_joins_a_transaction_whose_end_is_in_doubt) {
  ASSERT_TRUE(send());
  ASSERT_TRUE(run(producer_.flush()));
  coordinator_.refusals.assign(1000, 14);
  EXPECT_FALSE(run(producer_.commit_transaction()));
  EXPECT_FALSE(send());
  coordinator_.refusals.clear();
  EXPECT_TRUE(run(producer_.commit_transaction()));
  commit_one();
}

TEST_F(ClientTransactions, the_refused_partition_says_why_none_was_added) {
  ASSERT_TRUE(send(0));
  ASSERT_TRUE(send(1));
  coordinator_.refusals = {55, 29, 55, 29};
  EXPECT_TRUE(
      run(producer_.commit_transaction()).error().message.contains("TOPIC_AUTHORIZATION_FAILED"));
  EXPECT_EQ(broker_.produces, 0u);
}

TEST_F(ClientTransactions, a_transaction_without_an_owner_blocks_only_if_it_stays) {
  coordinator_.described = {{.transactional_id = "owner",
                             .transaction_state = "Ongoing",
                             .producer_id = 1,
                             .topics = {{"t", {0}}}}};
  const auto open = [](std::int64_t producer, std::int64_t first) {
    return wire::DescribeProducersResponse::ProducerState{.producer_id = producer,
                                                          .current_txn_start_offset = first};
  };
  coordinator_.writers = {{open(1, 4), open(2, 5), open(3, 6), open(4, 7), open(5, -1)},
                          {open(1, 4), open(2, 5), open(3, 9)}};
  coordinator_.refusals = {14};
  broker_.topics["t"].partitions[0].end = 10;
  auto blockers = run(find_blockers(cluster_, "t", client_.loop().now() + 30s));
  ASSERT_TRUE(blockers) << blockers.error().message;
  ASSERT_EQ(blockers->size(), 2u);
  EXPECT_EQ(blockers->front().producer, ProducerId(2));
  EXPECT_FALSE(blockers->front().transaction);
  EXPECT_EQ(blockers->back().transaction.value().id, "owner");
  EXPECT_EQ(blockers->back().records(), 6);
}

/// Letters are records of producer 1 and digits of producer 2. '+' and '-' commit and abort for
/// producer 1. Each takes one offset.
std::string read_committed(std::string_view log, std::int64_t from,
                           const std::vector<std::int64_t>& aborted) {
  BytesChain batches;
  Offset offset(0);
  for (const char& each : log) {
    record::BatchBuilder batch({.base_offset = offset,
                                .producer_id = ProducerId(each >= '0' && each <= '9' ? 2 : 1),
                                .transactional = true});
    batch.append({.value = as_bytes(std::string_view(&each, 1))});
    const record::Marker marker{
        .type = each == '+' ? record::MarkerType::commit : record::MarkerType::abort,
        .offset = offset,
        .producer_id = ProducerId(1)};
    batches.append(SharedBytes(each == '+' || each == '-' ? record::build_marker(marker)
                                                          : std::move(batch).finish().value()));
    offset = offset.next();
  }
  Fetched fetched{.from = Offset(from), .batches = batches.flatten()};
  for (std::int64_t first : aborted) fetched.aborted.emplace_back(ProducerId(1), Offset(first));
  std::string seen;
  EXPECT_TRUE(for_each_record(fetched, [&](const record::RecordView& record) {
    seen.append(as_text(*record.value));
    return true;
  }));
  return seen;
}

TEST(CommittedRecords, are_those_outside_the_aborted_transactions_of_their_producer) {
  EXPECT_EQ(read_committed("a+b1c-d+e2-f+", 0, {8, 2}), "a1d2f");
  EXPECT_EQ(read_committed("a+b1c-d+", 0, {}), "ab1cd");
}

TEST(CommittedRecords, are_found_from_the_middle_of_an_aborted_transaction) {
  EXPECT_EQ(read_committed("ab-c+", 1, {0}), "c");
}

TEST(CommittedRecords, follow_a_marker_that_lies_before_the_position) {
  EXPECT_EQ(read_committed("a-b+", 2, {0}), "b");
}

}  // namespace
}  // namespace weir::client
