// A log with the smallest entries: what does not fit is cut or refused, and nothing gets stuck.
#include <gmock/gmock.h>

#include "engine/transactions/transactions_for_test.h"
#include "state/consumer_groups/consumer_group.h"

namespace weir::engine {
namespace {

using testing::quick_options;
using testing::SteeredBroker;
using testing::TransactionClient;

class SmallEntriesTest : public testing::TransactionsFixture {
 protected:
  SteeredBroker& small(const std::string& host) {
    SteeredBroker& made = make(quick_options(host));
    made.log.local = true;
    made.log.largest_entry = commitlog::kEntryBytesMin;
    made.log.on_create = [](const BytesChain& entry) {
      EXPECT_LE(entry.size(), commitlog::kEntryBytesMin);
    };
    EXPECT_TRUE(on(made, made->start(soon(host))));
    return made;
  }
  static std::vector<api::ProduceItem> batches(TransactionClient& client, TopicId id,
                                               std::pair<int, int> partitions) {
    std::vector<api::ProduceItem> items;
    for (int i = partitions.first; i < partitions.second; ++i)
      items.push_back(client.batch({id, PartitionIndex(i)}, "x"));
    return items;
  }
  rt::Task<void> join_with_long_names(SteeredBroker& broker, int group) {
    api::ConsumerHeartbeat request;
    request.group = std::to_string(group) + std::string(4'000, 'g');
    request.member = std::string(4'000, 'm');
    request.epoch = 0;
    request.topics = {{"t"}};
    request.owned.emplace();
    request.rebalance_timeout_ms = request.settings.session_timeout_ms = 20'000;
    std::ignore = co_await broker->consumer_groups().heartbeat(std::move(request), soon("a"));
  }
  static std::size_t members(SteeredBroker& broker) {
    std::size_t count = 0;
    state_of(broker).groups().visit("", [&](const state::Group& group) {
      count += group.consumer()->members().size();
      return true;
    });
    return count;
  }
};

TEST_F(SmallEntriesTest, a_command_that_does_not_fit_is_refused_with_the_remedy) {
  SteeredBroker& a = small("a");
  api::SyncRequest request;
  request.from = {"g", "m", std::nullopt, 1};
  request.assignments.emplace_back("m", SharedBytes::copy_of(as_bytes(testing::noise(1u << 20))));
  const api::SyncAnswer answer = on(a, a->groups().sync(std::move(request), soon("a"), nullptr));
  ASSERT_TRUE(answer.failure);
  EXPECT_EQ(answer.failure->code, ErrorCode::too_large);
  EXPECT_THAT(answer.failure->message, ::testing::HasSubstr("max_payload"));
}

TEST_F(SmallEntriesTest, flushes_that_fit_travel_inline_in_entries_of_their_own) {
  SteeredBroker& a = small("a");
  const api::PartitionRef at = topic(a);
  a.log.create_takes = 200ms;
  for (int i = 0; i < 3; ++i) {
    send(a, at, testing::noise(800'000));
    world_.run_for(10ms);
  }
  world_.run_for(2s);
  EXPECT_EQ(info(a, at).end, Offset(3));
  EXPECT_EQ(a.store.uploads, 0);
}

TEST_F(SmallEntriesTest, a_flush_that_does_not_fit_becomes_a_segment) {
  SteeredBroker& a = small("a");
  EXPECT_TRUE(writes(a, topic(a), testing::noise(1'000'000)));
  EXPECT_EQ(a.store.uploads, 1);
}

TEST_F(SmallEntriesTest, many_topics_become_several_commands) {
  SteeredBroker& a = small("a");
  std::vector<api::NewTopic> topics(1'000);
  for (std::size_t i = 0; i < topics.size(); ++i)
    topics[i] = {"t" + std::to_string(i), 1, 1, {{"key", std::string(2'000, 'v')}}};
  for (const auto& outcome : on(a, a->create_topics(std::move(topics), soon("a"))))
    ASSERT_TRUE(outcome.ok());
}

TEST_F(SmallEntriesTest, members_with_long_names_expire_in_several_commands) {
  SteeredBroker& a = small("a");
  for (int i = 0; i < 200; ++i) node("a").spawn(join_with_long_names(a, i));
  world_.run_for(2s);
  ASSERT_EQ(members(a), 200u);
  // The loss of the last peer starts all sessions anew, so that they end at the same moment.
  small("b");
  node("b").kill();
  world_.run_for(40s);
  EXPECT_EQ(members(a), 0u);
}

TEST_F(SmallEntriesTest, no_transaction_outgrows_its_end_even_through_two_brokers_at_once) {
  SteeredBroker& a = small("a");
  SteeredBroker& b = small("b");
  const TopicId id = create_topic("a", a.engine, "t", 12'000);
  TransactionClient client("wide");
  ASSERT_TRUE(on(a, client.init(*a.engine)).ok());
  ASSERT_TRUE(on(b, b->barrier(soon("b"))));
  a.log.create_takes = b.log.create_takes = 100ms;
  std::optional<api::ProduceOutcome> at_a;
  std::optional<api::ProduceOutcome> at_b;
  begin(a, client.send(*a.engine, batches(client, id, {0, 6'000})), at_a);
  begin(b, client.send(*b.engine, batches(client, id, {6'000, 12'000})), at_b);
  world_.run_for(5s);
  ASSERT_TRUE(at_a && at_b);
  EXPECT_THAT((std::vector{at_a->refusal, at_b->refusal}),
              ::testing::Contains(api::Refusal::transaction_too_large));
  EXPECT_TRUE(on(a, client.abort(*a.engine)).ok());
}

TEST_F(SmallEntriesTest, the_largest_transaction_can_be_written_to_again_and_committed) {
  SteeredBroker& a = small("a");
  const int most = transaction_partitions_in(kCommandBytesMin);
  const TopicId id = create_topic("a", a.engine, "t", most);
  TransactionClient client(std::string(api::kTransactionalIdBytesMax, 'i'));
  ASSERT_TRUE(on(a, client.init(*a.engine)).ok());
  ASSERT_TRUE(on(a, client.send(*a.engine, batches(client, id, {0, most}))).ok());
  EXPECT_TRUE(on(a, client.send(*a.engine, batches(client, id, {0, 10}))).ok());
  EXPECT_TRUE(on(a, client.commit(*a.engine)).ok());
}

TEST_F(SmallEntriesTest, a_transaction_from_larger_entries_does_not_keep_others_from_timing_out) {
  SteeredBroker& before = broker("before");
  const TopicId id = create_topic("before", before.engine, "t", 12'000);
  TransactionClient wide("wide");
  TransactionClient narrow("narrow");
  for (TransactionClient* client : {&wide, &narrow}) {
    ASSERT_TRUE(on(before, client->init(*before.engine, 2s)).ok());
    const int end = client == &wide ? 12'000 : 1;
    ASSERT_TRUE(on(before, client->send(*before.engine, batches(*client, id, {0, end}))).ok());
  }
  node("before").kill();
  SteeredBroker& a = small("a");
  world_.run_for(5s);
  EXPECT_EQ(state_of(a, narrow), api::TransactionState::aborted);
}

}  // namespace
}  // namespace weir::engine
