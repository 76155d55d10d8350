// Time-outs of transactions, and the expiry of transactional ids.
#include <deque>

#include "engine/transactions/transactions_for_test.h"
#include "state/commands/advance_clock.h"

namespace weir::engine {
namespace {

using api::TransactionState;
using testing::SteeredBroker;
using testing::TransactionClient;

class TransactionTimeoutsTest : public testing::TransactionsFixture {
 protected:
  void open(SteeredBroker& at, TransactionClient& client, Duration timeout) {
    ASSERT_TRUE(on(at, client.init(*at.engine, timeout)).ok());
    ASSERT_TRUE(on(at, client.send(*at.engine, at_, "x")).ok());
  }
  SteeredBroker& a_ = broker("a");
  api::PartitionRef at_ = topic(a_);
  TransactionClient client_{"id"};
};

TEST_F(TransactionTimeoutsTest, abort_in_time_and_the_client_can_go_on) {
  open(a_, client_, 5s);
  world_.run_for(4900ms);
  EXPECT_EQ(state_of(a_, client_), TransactionState::open);
  EXPECT_EQ(a_.engine.metrics().gauge("weir_transaction_oldest_seconds", "").value(), 4);
  world_.run_for(700ms);
  EXPECT_EQ(state_of(a_, client_), TransactionState::aborted);
  EXPECT_EQ(on(a_, client_.commit(*a_.engine)).refusal, api::Refusal::invalid_transaction_state);
  EXPECT_TRUE(on(a_, client_.abort(*a_.engine)).ok());
  EXPECT_TRUE(on(a_, client_.send(*a_.engine, at_, "y")).ok());
}

TEST_F(TransactionTimeoutsTest, each_transaction_has_its_own_time) {
  on(a_, client_.init(*a_.engine, 2s));
  for (int i = 0; i < 10; ++i) {
    ASSERT_TRUE(on(a_, client_.send(*a_.engine, at_, "x")).ok());
    world_.run_for(1500ms);
    ASSERT_TRUE(on(a_, client_.commit(*a_.engine)).ok());
  }
}

TEST_F(TransactionTimeoutsTest, commit_against_time_out_has_one_outcome) {
  SteeredBroker& b = broker("b");
  int committed = 0;
  for (Duration pause = 900ms; pause < 2500ms; pause += 50ms) {
    TransactionClient client("id");
    open(a_, client, 1s);
    const Offset first = info(a_, at_).last_stable;
    world_.run_for(pause);
    const bool ok = on(b, client.commit(*b.engine)).ok();
    committed += ok ? 1 : 0;
    world_.run_for(2s);
    EXPECT_EQ(info(a_, at_).end.value, first.value + 2);
    EXPECT_NE(ok, state_of(a_).aborted_at(at_, client.claim.pair.id, first).has_value());
  }
  EXPECT_GT(committed, 0);
  EXPECT_LT(committed, 32);
}

TEST_F(TransactionTimeoutsTest, an_outage_ends_nothing) {
  open(a_, client_, 30s);
  a_.log.reads_fail = a_.log.creates_unclear = true;
  world_.run_for(5min);
  a_.log.reads_fail = a_.log.creates_unclear = false;
  world_.run_for(10s);
  EXPECT_TRUE(on(a_, client_.commit(*a_.engine)).ok());
}

TEST_F(TransactionTimeoutsTest, brokers_that_live_shorter_than_the_time_out_still_end_it) {
  open(a_, client_, 5min);
  SteeredBroker* last = &a_;
  int lives = 0;
  for (; lives < 15 && state_of(*last, client_) == TransactionState::open; ++lives) {
    node("a").kill();
    last = &broker("a");
    world_.run_for(1s);
    if (lives == 1)
      EXPECT_GE(last->engine.metrics().gauge("weir_transaction_oldest_seconds", "").value(), 60);
    world_.run_for(59s);
  }
  EXPECT_GE(lives, 5);
  EXPECT_LE(lives, 8);
}

TEST_F(TransactionTimeoutsTest, a_clock_that_another_broker_has_pushed_ahead_ends_nothing_early) {
  open(a_, client_, 5min);
  world_.run_for(90s);
  const state::command::AdvanceClock ahead{.wall_ms = a_->loop().wall_now().value + 50min / 1ms};
  ASSERT_TRUE(on(a_, a_->proposer().propose(make_proposal(ahead), soon("a"))).has_value());
  ASSERT_EQ(state_of(a_).clock_ms(), ahead.wall_ms);
  node("a").kill();
  SteeredBroker& next = broker("a");
  world_.run_for(3min);
  EXPECT_TRUE(on(next, client_.commit(*next.engine)).ok());
}

TEST_F(TransactionTimeoutsTest, ten_thousand_at_once) {
  std::deque<TransactionClient> clients;
  std::deque<std::optional<api::PairOutcome>> pairs(10'000);
  std::deque<std::optional<api::ProduceOutcome>> written(10'000);
  for (std::size_t i = 0; i < pairs.size(); ++i)
    begin(a_, clients.emplace_back(std::to_string(i)).init(*a_.engine, 5s), pairs[i]);
  world_.run_for(1s);
  for (std::size_t i = 0; i < pairs.size(); ++i)
    begin(a_, clients[i].send(*a_.engine, at_, "x"), written[i]);
  world_.run_for(1s);
  EXPECT_EQ(state_of(a_).counts().open_transactions, 10'000u);
  world_.run_for(8s);
  EXPECT_EQ(info(a_, at_).last_stable, Offset(20'000));
}

class IdExpiryTest : public testing::TransactionsFixture {};

TEST_F(IdExpiryTest, forgets_unused_ids_and_keeps_the_others) {
  Options options = testing::quick_options("a");
  options.maintenance.transactional_id_expiration = 5min;
  SteeredBroker& a = steered(options);
  const api::PartitionRef at = topic(a);
  TransactionClient idle("idle"), busy("busy"), open("open");
  for (TransactionClient* client : {&idle, &busy, &open}) on(a, client->init(*a.engine, 15min));
  on(a, open.send(*a.engine, at, "x"));
  for (int minute = 1; minute <= 12; ++minute) {
    world_.run_for(1min);
    EXPECT_TRUE(on(a, busy.abort(*a.engine)).ok());
    if (minute == 4) EXPECT_TRUE(a->transactions()->describe("idle"));
  }
  EXPECT_FALSE(a->transactions()->describe("idle"));
  EXPECT_TRUE(on(a, open.commit(*a.engine)).ok());
}

}  // namespace
}  // namespace weir::engine
