// Transactional clients against one or two engines.
#include "engine/transactions/transactions_for_test.h"
#include "record/marker.h"

namespace weir::engine {
namespace {

using api::Refusal;
using api::TransactionState;
using testing::SteeredBroker;
using testing::TransactionClient;

class TransactionsEngineTest : public testing::TransactionsFixture {
 protected:
  std::uint64_t entries() { return a_->folded().value; }
  std::uint64_t looks_again(SteeredBroker& broker) {
    return broker.engine.metrics().counter("weir_transaction_commands_repeated_total", "").value();
  }

  SteeredBroker& a_ = sleepy_broker("a");
  api::Engine& a = *a_.engine;
  api::PartitionRef at_ = topic(a_);
  TransactionClient client_{"id"};
  TransactionClient old_style_{"old", api::TransactionProtocol::first};
};

TEST_F(TransactionsEngineTest, a_transaction_is_two_entries_and_offsets_are_one_more) {
  ASSERT_TRUE(on(a_, client_.init(a)).ok());
  const std::uint64_t before = entries();
  EXPECT_TRUE(on(a_, client_.send(a, at_, "x")).ok());
  EXPECT_TRUE(on(a_, client_.commit(a)).ok());
  EXPECT_EQ(entries(), before + 2);
  EXPECT_TRUE(on(a_, client_.send(a, at_, "y")).ok());
  EXPECT_TRUE(on(a_, client_.send_offset(a, "g", at_, 7)).ok());
  const api::OffsetsQuery query{.group = "g", .partitions = std::vector{at_}};
  EXPECT_TRUE(a.offsets().read_offsets(query).offsets.at(0).unstable);
  EXPECT_TRUE(on(a_, client_.commit(a)).ok());
  EXPECT_EQ(entries(), before + 5);
  EXPECT_EQ(a.offsets().read_offsets(query).offsets.at(0).offset, 7);
}

TEST_F(TransactionsEngineTest, the_first_protocol_takes_one_entry_more_however_many_partitions) {
  ASSERT_TRUE(on(a_, old_style_.init(a)).ok());
  const std::uint64_t before = entries();
  EXPECT_EQ(on(a_, old_style_.send(a, {old_style_.batch({}, "")})).refusal,
            Refusal::not_in_transaction);
  for (int i = 0; i < 3; ++i) EXPECT_TRUE(on(a_, old_style_.begin(a)).ok());
  EXPECT_TRUE(on(a_, old_style_.send(a, at_, "x")).ok());
  EXPECT_TRUE(on(a_, old_style_.commit(a)).ok());
  EXPECT_EQ(entries(), before + 3);
}

TEST_F(TransactionsEngineTest, a_marker_has_the_outcome_the_epoch_and_the_time_of_the_records) {
  for (TransactionClient* client : {&client_, &old_style_}) {
    const bool first = client == &old_style_;
    on(a_, client->init(a));
    if (first) on(a_, client->begin(a));
    const Offset base = on(a_, client->send(a, at_, "x")).base_offset;
    on(a_, first ? client->commit(a) : client->abort(a));
    const SharedBytes bytes = fetch("a", a_.engine, at_, base.next()).records.flatten();
    const record::Marker marker =
        record::read_marker(record::BatchView::front_of(bytes.view()).value()).value().value();
    EXPECT_EQ(marker.type, first ? record::MarkerType::commit : record::MarkerType::abort);
    EXPECT_EQ(marker.offset, base.next());
    EXPECT_EQ(marker.producer_epoch, ProducerEpoch(first ? 0 : 1));
    EXPECT_EQ(marker.timestamp, client->timestamp);
  }
}

TEST_F(TransactionsEngineTest, ten_thousand_partitions_become_visible_at_one_position) {
  const TopicId wide = create_topic("a", a_.engine, "wide", 10'000);
  on(a_, client_.init(a));
  std::vector<api::ProduceItem> items;
  for (std::int32_t i = 0; i < 10'000; ++i)
    items.push_back(client_.batch({wide, PartitionIndex(i)}, "x"));
  ASSERT_TRUE(on(a_, client_.send(a, items)).ok());
  const auto stable = [&] {
    return std::ranges::count_if(items, [&](const api::ProduceItem& item) {
      return state_of(a_).partition(item.at)->last_stable == Offset(2);
    });
  };
  const std::uint64_t before = entries();
  EXPECT_EQ(stable(), 0);
  EXPECT_TRUE(on(a_, client_.commit(a)).ok());
  EXPECT_EQ(stable(), 10'000);
  EXPECT_EQ(entries(), before + 1);
}

TEST_F(TransactionsEngineTest, an_end_repeated_elsewhere_has_the_same_answer) {
  SteeredBroker& b = sleepy_broker("b");
  on(a_, client_.init(a));
  on(a_, client_.send(a, at_, "x"));
  TransactionClient unanswered = client_;
  const api::ProducerPair next = on(a_, client_.commit(a)).pair;
  EXPECT_EQ(on(b, unanswered.commit(*b.engine)).pair, next);
  EXPECT_EQ(info(b, at_).end, Offset(2));
}

TEST_F(TransactionsEngineTest, a_zombie_fails_at_every_broker) {
  SteeredBroker& b = sleepy_broker("b");
  on(a_, client_.init(a));
  on(a_, client_.send(a, at_, "x"));
  TransactionClient successor("id");
  const std::uint64_t before = entries();
  EXPECT_EQ(on(b, successor.init(*b.engine)).pair.epoch, ProducerEpoch(2));
  EXPECT_EQ(b->folded().value, before + 1);
  EXPECT_EQ(
      b.engine.metrics().counter("weir_transaction_ends_total", "", "how=\"aborted\"").value(), 1u);
  for (SteeredBroker* at : {&a_, &b}) {
    api::Engine& engine = *at->engine;
    for (const Refusal refusal :
         {on(*at, client_.send(engine, at_, "y")).refusal,
          on(*at, client_.send_offset(engine, "g", at_, 1)).refusal,
          on(*at, client_.commit(engine)).refusal, on(*at, client_.init(engine)).refusal})
      EXPECT_EQ(refusal, Refusal::invalid_producer_epoch);
  }
  EXPECT_EQ(info(a_, at_).last_stable, Offset(2));
  EXPECT_TRUE(state_of(a_).has_aborted(at_));
}

TEST_F(TransactionsEngineTest, a_request_cannot_write_with_the_producer_of_another_id) {
  on(a_, client_.init(a));
  TransactionClient other("other");
  on(a_, other.init(a));
  other.claim.pair = client_.claim.pair;
  EXPECT_EQ(on(a_, other.send(a, at_, "x")).refusal, Refusal::unknown_transactional_id);
  EXPECT_EQ(on(a_, other.abort(a)).refusal, Refusal::unknown_transactional_id);
}

TEST_F(TransactionsEngineTest, a_broker_that_is_behind_refuses_nothing) {
  SteeredBroker& b = sleepy_broker("b");
  on(a_, old_style_.init(a));
  for (int round = 0; round < 4; ++round) {
    // Here b still takes the transaction before for the open one.
    ASSERT_TRUE(on(a_, old_style_.begin(a)).ok());
    if (round % 2 == 0) EXPECT_TRUE(on(b, old_style_.send(*b.engine, at_, "x")).ok());
    EXPECT_TRUE(on(b, old_style_.send_offset(*b.engine, "g", at_, round)).ok());
    ASSERT_TRUE(on(a_, old_style_.commit(a)).ok());
  }
  EXPECT_EQ(info(a_, at_).last_stable, Offset(4));
}

TEST_F(TransactionsEngineTest, a_delayed_record_does_not_join_the_next_transaction) {
  SteeredBroker& b = sleepy_broker("b");
  on(a_, old_style_.init(a));
  on(b, old_style_.begin(*b.engine));
  TransactionClient connection = old_style_;
  std::optional<api::ProduceOutcome> late;
  b.log.hold = true;
  begin(b, connection.send(*b.engine, at_, "late"), late);
  world_.run_for(100ms);
  connection.gone = true;
  on(a_, old_style_.abort(a));
  on(a_, old_style_.begin(a));
  b.log.hold = false;
  world_.run_for(1s);
  EXPECT_TRUE(late.value().failure);
  EXPECT_EQ(info(a_, at_).end, Offset(0));
}

TEST_F(TransactionsEngineTest, a_delayed_commit_does_not_end_the_next_transaction) {
  SteeredBroker& b = sleepy_broker("b");
  on(a_, old_style_.init(a));
  on(a_, old_style_.begin(a));
  TransactionClient connection = old_style_;
  std::optional<api::PairOutcome> late;
  b.log.hold = true;
  begin(b, connection.commit(*b.engine), late);
  world_.run_for(100ms);
  connection.gone = true;
  on(a_, old_style_.commit(a));
  on(a_, old_style_.begin(a));
  b.log.hold = false;
  world_.run_for(1s);
  EXPECT_TRUE(late.value().failure);
  EXPECT_EQ(state_of(b, old_style_), TransactionState::open);
}

TEST_F(TransactionsEngineTest, offsets_whose_connection_closes_right_behind_them_join_nothing) {
  sleepy_broker("b");
  on(a_, old_style_.init(a));
  on(a_, old_style_.begin(a));
  std::optional<api::Outcome> late;
  begin(a_, old_style_.send_offset(a, "g", at_, 9), late);
  world_.run_for(1ms);
  old_style_.gone = true;
  world_.run_for(1s);
  EXPECT_TRUE(late.value().failure);
  EXPECT_EQ(state_of(a_).counts().pending_offsets, 0u);
}

TEST_F(TransactionsEngineTest, many_instances_of_one_id_cost_one_command_each) {
  std::deque<TransactionClient> instances;
  std::deque<std::optional<api::PairOutcome>> answers(100);
  for (auto& answer : answers) begin(a_, instances.emplace_back("id").init(a), answer);
  world_.run_for(10s);
  EXPECT_EQ(a.transactions()->describe("id").value().pair.epoch, ProducerEpoch(99));
  EXPECT_EQ(looks_again(a_), 0u);
}

TEST_F(TransactionsEngineTest, a_batch_ahead_waits_for_its_predecessor) {
  on(a_, client_.init(a));
  const api::ProduceItem first = client_.batch(at_, "1");
  std::optional<api::ProduceOutcome> second;
  begin(a_, client_.send(a, at_, "2"), second);
  world_.run_for(10s);
  EXPECT_TRUE(on(a_, client_.send(a, {first})).ok());
  world_.run_for(1s);
  EXPECT_EQ(second.value().base_offset, Offset(1));
}

TEST_F(TransactionsEngineTest, an_operator_aborts_the_open_transaction_and_fences_its_epoch) {
  on(a_, client_.init(a));
  const api::ClientWait wait{soon("a")};
  EXPECT_TRUE(on(a_, a.transactions()->force_abort(client_.claim.pair, wait)).ok());
  EXPECT_TRUE(on(a_, client_.send(a, at_, "x")).ok());
  EXPECT_EQ(on(a_, a.transactions()->force_abort({client_.claim.pair.id, ProducerEpoch(9)}, wait))
                .refusal,
            Refusal::invalid_producer_epoch);
  EXPECT_TRUE(on(a_, a.transactions()->force_abort(client_.claim.pair, wait)).ok());
  EXPECT_EQ(info(a_, at_).last_stable, Offset(2));
  EXPECT_EQ(on(a_, client_.commit(a)).refusal, Refusal::invalid_transaction_state);
}

class TransactionsAtLevel1Test : public testing::TransactionsFixture {};

TEST_F(TransactionsAtLevel1Test, begin_to_work_when_the_level_is_raised) {
  Options options = testing::quick_options("a");
  options.feature_level = FeatureLevel(1);
  SteeredBroker& a = steered(options);
  TransactionClient client("id");
  EXPECT_EQ(on(a, client.init(*a.engine)).refusal, Refusal::unsupported_level);
  EXPECT_TRUE(on(a, a->raise_feature_level(FeatureLevel(2), soon("a"))).ok());
  EXPECT_TRUE(on(a, client.init(*a.engine)).ok());
}

}  // namespace
}  // namespace weir::engine
