// What each API says while the store is away, and the client that the code was chosen for.
#include "broker/error_map.h"
#include "broker/handlers/testing/transaction_apis.h"
#include "broker/testing/batches.h"

namespace weir::broker::handlers {
namespace {

/// A code that the protocol calls retriable, and a client that does not survive it in this API.
struct Harm {
  std::int16_t api;
  K code;
  const char* what;
};
constexpr Harm kHarms[] = {
    {0, K::kafka_storage_error, "aiokafka up to 0.12 fails the record"},
    {0, K::kafka_storage_error, "Sarama before 1.43.3 and librdkafka before 1.5.2 fail the record"},
    {0, K::kafka_storage_error, "brod loses its buffer"},
    {8, K::coordinator_not_available,
     "Java and librdkafka drop the coordinator, and their heartbeats with it"},
    {8, K::not_coordinator,
     "Java and librdkafka drop the coordinator, and their heartbeats with it"},
    {9, K::coordinator_not_available, "Java up to 3.8 throws out of poll()"},
    {9, K::coordinator_not_available, "librdkafka never reads the partitions"},
    {9, K::not_coordinator, "librdkafka never reads the partitions"},
    {11, K::coordinator_not_available, "Sarama's Consume() returns the error"},
    {11, K::coordinator_load_in_progress, "kafkajs reports a crash"},
    {12, K::coordinator_not_available, "kafkajs stays with a broker that has lost its store"},
    {12, K::coordinator_load_in_progress, "aiokafka stops for good"},
    {14, K::coordinator_load_in_progress, "Java 3.8 and aiokafka fail"},
    {14, K::coordinator_not_available, "kafkajs loses a session time-out, Sarama gives up"},
    {22, K::coordinator_not_available, "Java's sender meets a NullPointerException"},
    {22, K::not_coordinator, "Java's sender meets a NullPointerException"},
    {24, K::request_timed_out, "not all clients retry it in the APIs of transactions"},
    {25, K::request_timed_out, "not all clients retry it in the APIs of transactions"},
    {26, K::request_timed_out, "not all clients retry it in the APIs of transactions"},
    {27, K::coordinator_load_in_progress, "Kafka's admin client gives up"},
    {27, K::request_timed_out, "Kafka's admin client gives up"},
    {28, K::concurrent_transactions, "Sarama does not know it here"},
    {65, K::request_timed_out, "Kafka's admin client gives up"},
    {66, K::request_timed_out, "Kafka's admin client gives up"},
    {66, K::coordinator_not_available, "Kafka's admin client gives up"},
};

TEST(OutageCodes, no_passing_fault_is_told_in_a_code_that_harms_a_client) {
  using E = ErrorCode;
  using R = api::Refusal;
  for (const Harm& harm : kHarms) {
    for (const E failure : {E::unavailable, E::timed_out, E::unknown_outcome, E::out_of_space,
                            E::configuration, E::precondition, E::cancelled, E::closed, E::corrupt})
      EXPECT_NE(to_kafka(api_class(harm.api), failure), harm.code) << harm.what;
    for (const R refusal : {R::not_registered, R::stale_registration, R::guard_mismatch,
                            R::born_before_horizon, R::limit_reached})
      EXPECT_NE(to_kafka(api_class(harm.api), refusal), harm.code) << harm.what;
  }
}

class Outage : public GroupApis {
 protected:
  Outage() { log_.away = true; }
  ~Outage() override { log_.away = false; }
};

template <class Group>
void expect_loading_everywhere(const Group& group) {
  ASSERT_EQ(group.topics.size(), 2u);
  for (const auto& topic : group.topics) {
    ASSERT_EQ(topic.partitions.size(), 2u);
    for (const auto& row : topic.partitions) {
      EXPECT_EQ(row.error_code, code(K::coordinator_load_in_progress));
      EXPECT_EQ(row.committed_offset, -1);
    }
  }
}

// Without rows aiokafka from 0.13 on jumps to the end, and Sarama before 1.50 gives up.
TEST_F(Outage, offset_fetch_says_loading_at_the_group_and_at_each_partition) {
  for (std::int16_t v = 1; v <= 7; ++v) {
    wire::OffsetFetchRequest request{.group_id = "g"};
    request.topics = {{"t", {0, 1}}, {"unknown", {0, 1}}};
    const auto answer = client_->call<wire::OffsetFetchResponse>(request, v);
    EXPECT_EQ(answer.error_code, v == 1 ? 0 : code(K::coordinator_load_in_progress));
    expect_loading_everywhere(answer);
  }
  for (std::int16_t v = 8; v <= wire::OffsetFetchRequest::kVersionMax; ++v) {
    wire::OffsetFetchRequest request{.groups = {{.group_id = "g"}}};
    request.groups[0].topics = {{"t", topic_, {0, 1}}, {"unknown", TopicId(), {0, 1}}};
    const auto answer = client_->call<wire::OffsetFetchResponse>(request, v).groups.at(0);
    EXPECT_EQ(answer.error_code, code(K::coordinator_load_in_progress));
    expect_loading_everywhere(answer);
  }
}

TEST_F(Outage, each_call_of_a_member_has_its_own_code) {
  EXPECT_EQ(join(join_request(), 3).error_code, code(K::not_coordinator));
  EXPECT_EQ(sync("m", 1).error_code, code(K::not_coordinator));
  EXPECT_EQ(beat("m", 1), code(K::not_coordinator));
  EXPECT_EQ(commit(commit_request(1)), code(K::coordinator_load_in_progress));
}

TEST_F(Outage, a_producer_is_told_to_wait_for_its_id_and_that_its_batch_may_still_land) {
  const wire::InitProducerIdRequest init{.transactional_id = std::nullopt};
  EXPECT_EQ(client_->call<wire::InitProducerIdResponse>(init, 4).error_code,
            code(K::coordinator_load_in_progress));
  wire::ProduceRequest request{.acks = -1, .timeout_ms = 1'000, .topic_data = {{.name = "t"}}};
  request.topic_data[0].partition_data.push_back({0, BytesChain(testing::make_batch())});
  const auto answer = client_->call<wire::ProduceResponse>(request, 9);
  EXPECT_EQ(answer.responses.at(0).partition_responses.at(0).error_code,
            code(K::request_timed_out));
}

using TransactionOutage = TransactionApis;

TEST_F(TransactionOutage, each_call_is_told_to_wait_and_the_transaction_goes_on_afterwards) {
  const Pair pair = init(kNoPair, 900'000).pair;
  ASSERT_EQ(add(pair, {0}), Errors{K::none});
  ASSERT_EQ(produce(pair, 0, kFirst), K::none);
  log_.away = true;
  EXPECT_EQ(add(pair, {1}), Errors{K::coordinator_load_in_progress});
  EXPECT_EQ(add_offsets(pair), K::coordinator_load_in_progress);
  EXPECT_EQ(commit_in(offsets_request(pair, 1), 3), K::coordinator_load_in_progress);
  EXPECT_EQ(produce(pair, 1, kFirst), K::request_timed_out);
  EXPECT_EQ(produce({pair.id + 1, 0}, 0, kFirst), K::not_enough_replicas) << "not 49, unproved";
  EXPECT_EQ(write_marker(pair, {0}), Errors{K::not_leader_or_follower});
  EXPECT_EQ(K(describe().error_code), K::coordinator_load_in_progress);
  EXPECT_EQ(K(list({}).error_code), K::coordinator_load_in_progress);
  EXPECT_EQ(finish(pair, kCommit, 4).error, K::coordinator_load_in_progress);
  EXPECT_EQ(init_as({.transactional_id = "y", .transaction_timeout_ms = 1}).error,
            K::coordinator_load_in_progress);
  log_.away = false;
  EXPECT_EQ(finish(pair, kCommit, 4).error, K::none);
  EXPECT_EQ(describe().transaction_state, "CompleteCommit");
}

}  // namespace
}  // namespace weir::broker::handlers
