// The APIs of quotas, and what a client with a quota is told.
#include "broker/quotas/quotas.h"

#include "broker/access/audit_log.h"
#include "broker/handlers/handlers.h"
#include "broker/quotas/throttle.h"
#include "broker/testing/batches.h"
#include "broker/testing/rig.h"
#include "wire/alter_client_quotas.h"
#include "wire/create_partitions.h"
#include "wire/create_topics.h"
#include "wire/delete_topics.h"
#include "wire/describe_client_quotas.h"
#include "wire/fetch.h"
#include "wire/metadata.h"
#include "wire/produce.h"

namespace weir::broker::handlers {
namespace {

using namespace wire;
using K = KafkaError;
using Entity = std::vector<AlterClientQuotasRequest::EntityData>;

const Entity kMe = {{"user", "ANONYMOUS"}};
const Entity kEachClient = {{"client-id", std::nullopt}};

class ClientQuotas : public ::testing::Test {
 protected:
  explicit ClientQuotas(config::StaticValues given = {})
      : rig_(handler_table(),
             {.lanes = 1, .given = std::move(given), .complete = [this](BrokerParts& parts) {
                parts.audit = &audit_.emplace(parts.log, parts.metrics);
                parts.quotas = &quotas_.emplace(parts);
              }}) {
    rig_.engine.state.add_topic("t", 2);
    admin_.client_id = "admin";
  }

  AlterClientQuotasResponse alter(const AlterClientQuotasRequest& request) {
    return admin_.call<AlterClientQuotasResponse>(request, 1);
  }
  void set(const Entity& entity, const std::string& key, double value) {
    ASSERT_EQ(alter({{{entity, {{key, value}}}}}).entries.at(0).error_code, 0);
  }
  DescribeClientQuotasResponse describe(const DescribeClientQuotasRequest& request = {}) {
    return admin_.call<DescribeClientQuotasResponse>(request, 1);
  }
  static ProduceRequest records(std::size_t bytes, int partition = 0) {
    const BytesChain batch(testing::make_batch({.value_bytes = bytes}));
    return {.acks = -1,
            .timeout_ms = 1000,
            .topic_data = {{.name = "t", .partition_data = {{partition, batch}}}}};
  }
  /// Produces on a new connection, which no earlier throttle holds back.
  std::int32_t produce_as(const std::string& client_id, std::size_t bytes) {
    testing::RawClient client = rig_.connect();
    client.client_id = client_id;
    const auto answer = client.call<ProduceResponse>(records(bytes), 9);
    EXPECT_EQ(answer.responses.at(0).partition_responses.at(0).error_code, 0);
    return answer.throttle_time_ms;
  }
  CreateTopicsResponse create(const std::vector<std::string>& names, std::int16_t version = 7) {
    CreateTopicsRequest request;
    for (const std::string& name : names)
      request.topics.push_back({.name = name, .num_partitions = 8, .replication_factor = 1});
    return rig_.connect().call<CreateTopicsResponse>(request, version);
  }
  bool has_metric(const std::string& line) { return rig_.metrics.render().contains(line + "\n"); }

  std::optional<AuditLog> audit_;
  std::optional<Quotas> quotas_;
  testing::Rig rig_;
  testing::RawClient admin_ = rig_.connect();
  testing::RawClient client_ = rig_.connect();
};

TEST_F(ClientQuotas, are_set_listed_by_entity_removed_and_audited) {
  alter({{{kMe, {{"producer_byte_rate", 1024}, {"request_percentage", 12.5}}},
          {kEachClient, {{"consumer_byte_rate", 7}}}}});
  EXPECT_EQ(describe().entries.value().size(), 2u);
  const auto mine = describe({{{"user", 0, "ANONYMOUS"}}}).entries.value().at(0);
  EXPECT_EQ(mine.values, (decltype(mine.values){{"producer_byte_rate", 1024},  //
                                                {"request_percentage", 12.5}}));
  alter({{{kMe, {{"producer_byte_rate", 0, true}, {"request_percentage", 0, true}}}}});
  EXPECT_EQ(describe().entries.value().size(), 1u);
  EXPECT_EQ(describe().entries.value().at(0).entity.at(0).entity_name, std::nullopt);
  EXPECT_EQ(rig_.log.count("quotas of client-id=<default>: consumer_byte_rate=7"), 1u);
  EXPECT_EQ(rig_.log.count("quotas of user=ANONYMOUS: producer_byte_rate removed"), 1u);
}

TEST_F(ClientQuotas, a_bad_entity_fails_alone_and_as_a_whole) {
  const auto user = [](const char* name) { return Entity{{"user", name}}; };
  const auto answer = alter({{{user("good"), {{"request_rate", 1}, {"unknown", 0, true}}},
                              {user("a"), {{"request_rate", 1}, {"unknown", 1}}},
                              {user("b"), {{"request_rate", 1}, {"request_rate", 2}}},
                              {user("c"), {{"producer_byte_rate", 0.5}}},
                              {user("twice"), {{"request_rate", 1}}},
                              {user("twice"), {{"request_rate", 2}}},
                              {{{"group", "g"}}, {{"request_rate", 1}}}}});
  ASSERT_EQ(answer.entries.size(), 7u);
  for (const auto& row : answer.entries)
    EXPECT_EQ(row.error_code,
              row.entity.at(0).entity_name == "good" ? 0 : code(K::invalid_request));
  EXPECT_EQ(describe().entries.value().size(), 1u);
}

TEST_F(ClientQuotas, are_not_changed_by_a_validation) {
  EXPECT_EQ(alter({{{kMe, {{"request_rate", 1}}}}, true}).entries.at(0).error_code, 0);
  EXPECT_TRUE(describe().entries.value().empty());
}

TEST_F(ClientQuotas, name_the_remedy_below_their_feature_level) {
  rig_.engine.security_state.outcome = {.refusal = api::Refusal::unsupported_level};
  const auto row = alter({{{kMe, {{"request_rate", 1}}}}}).entries.at(0);
  EXPECT_TRUE(row.error_message.value().contains("weir feature raise 2"));
}

TEST_F(ClientQuotas, a_bad_filter_gets_no_list) {
  const auto answer = describe({{{"group", 0, "g"}}});
  EXPECT_EQ(answer.error_code, code(K::unsupported_version));
  EXPECT_FALSE(answer.entries);
  EXPECT_EQ(describe({{{"user", 0, std::nullopt}}}).error_code, code(K::invalid_request));
}

TEST_F(ClientQuotas, a_producer_is_served_and_told_to_wait_until_its_quota_is_removed) {
  set(kMe, "producer_byte_rate", 10'000);
  EXPECT_EQ(produce_as("a", 60'000), 0);
  const std::int32_t told = produce_as("b", 60'000);
  EXPECT_NEAR(told, 2000, 50);
  EXPECT_TRUE(has_metric("weir_throttled_requests_total{quota=\"producer_byte_rate\"} 1"));
  EXPECT_TRUE(has_metric("weir_throttled_milliseconds_total{quota=\"producer_byte_rate\"} " +
                         std::to_string(told)));
  EXPECT_GT(produce_as("c", 1), 0);
  EXPECT_EQ(rig_.log.count("client_throttled quota=producer_byte_rate"), 1u);
  alter({{{kMe, {{"producer_byte_rate", 0, true}}}}});
  EXPECT_EQ(produce_as("b", 60'000), 0);
}

TEST_F(ClientQuotas, a_default_gives_each_client_a_budget_of_its_own) {
  set(kEachClient, "producer_byte_rate", 10'000);
  EXPECT_GT(produce_as("a", 120'000), 0);
  EXPECT_EQ(produce_as("b", 60'000), 0);
}

TEST_F(ClientQuotas, records_without_acks_count_too) {
  set(kMe, "producer_byte_rate", 10'000);
  ProduceRequest request = records(120'000);
  request.acks = 0;
  client_.send(request, 9);
  rig_.world.run_for(100ms);
  EXPECT_GT(produce_as("a", 1), 1000);
}

class ShortWindows : public ClientQuotas {
 protected:
  ShortWindows() : ClientQuotas({{"quota.window.num", "2"}, {"quota.window.size.seconds", "3"}}) {}
};

TEST_F(ShortWindows, allow_smaller_bursts) {
  set(kMe, "producer_byte_rate", 10'000);
  EXPECT_NEAR(produce_as("a", 60'000), 3000, 50);
}

TEST_F(ClientQuotas, a_consumer_gets_every_record_through_its_session_at_its_rate) {
  constexpr int kBatches = 100;
  for (int i = 0; i < 2 * kBatches; ++i) admin_.call<ProduceResponse>(records(10'000, i % 2), 9);
  set(kMe, "consumer_byte_rate", 20'000);
  FetchRequest request{.max_wait_ms = 500, .min_bytes = 1, .max_bytes = 50 << 20};
  request.session_epoch = 0;
  request.topics = {{.topic = "t", .partitions = {{.partition = 0}, {.partition = 1}}}};
  auto& partitions = request.topics[0].partitions;
  for (auto& partition : partitions) partition.partition_max_bytes = 1 << 20;
  const std::size_t batch_bytes = testing::make_batch({.value_bytes = 10'000}).size();
  const MonoTime began = rig_.world.now();
  int throttled = 0;
  while (partitions[0].fetch_offset + partitions[1].fetch_offset < 2 * kBatches) {
    ASSERT_LT(rig_.world.now() - began, 130s);
    const auto answer = client_.call<FetchResponse>(request, 12);
    ASSERT_EQ(answer.error_code, 0);
    request.session_id = answer.session_id;
    ++request.session_epoch;
    for (const auto& topic : answer.responses)
      for (const auto& row : topic.partitions) {
        const std::size_t bytes = row.records.value().size();
        EXPECT_TRUE(bytes == 0 || answer.throttle_time_ms == 0);
        partitions.at(row.partition_index).fetch_offset += bytes / batch_bytes;
      }
    throttled += answer.throttle_time_ms > 0 ? 1 : 0;
    rig_.world.run_for(answer.throttle_time_ms * 1ms);
  }
  EXPECT_GT(throttled, 0);
  EXPECT_GT(rig_.world.now() - began, 85s);
  EXPECT_FALSE(rig_.memory.shortage_since(began));
}

TEST_F(ClientQuotas, a_partition_whose_records_were_withheld_keeps_its_turn) {
  for (const int partition : {0, 1}) admin_.call<ProduceResponse>(records(10'000, partition), 9);
  set(kMe, "consumer_byte_rate", 1000);
  FetchRequest request{.max_bytes = 1 << 20, .session_epoch = 0};
  request.topics = {{.topic = "t", .partitions = {{.partition = 0}, {.partition = 1}}}};
  std::vector<std::int32_t> served;
  for (int i = 0; i < 3; ++i) {
    const auto answer = client_.call<FetchResponse>(request, 12);
    request = {.max_bytes = 1 << 20, .session_id = answer.session_id, .session_epoch = i + 1};
    EXPECT_EQ(answer.throttle_time_ms > 0, i == 1);
    for (const auto& topic : answer.responses)
      for (const auto& row : topic.partitions)
        if (!row.records.value().empty()) served.push_back(row.partition_index);
    if (i == 1) rig_.world.run_for(12s);
  }
  EXPECT_EQ(served, (std::vector<std::int32_t>{0, 1}));
}

TEST_F(ClientQuotas, requests_of_any_api_count_towards_the_request_rate) {
  set({{"client-id", "test"}}, "request_rate", 2);
  for (int i = 0; i < 20; ++i)
    ASSERT_EQ(client_.call<MetadataResponse>(MetadataRequest{}, 12).throttle_time_ms, 0);
  EXPECT_NEAR(client_.call<MetadataResponse>(MetadataRequest{}, 12).throttle_time_ms, 500, 50);
  EXPECT_NEAR(produce_as("test", 1), 1000, 50);
}

TEST_F(ClientQuotas, a_fetch_over_the_request_rate_keeps_its_records) {
  produce_as("a", 100);
  set({{"client-id", "test"}}, "request_rate", 0.01);
  const FetchRequest request{
      .max_bytes = 1000, .topics = {{.topic = "t", .partitions = {{.partition_max_bytes = 1000}}}}};
  const auto answer = client_.call<FetchResponse>(request, 12);
  EXPECT_EQ(answer.throttle_time_ms, 10'000);
  EXPECT_FALSE(answer.responses.at(0).partitions.at(0).records.value().empty());
}

TEST_F(ClientQuotas, waiting_is_no_work) {
  set({{"client-id", "test"}}, "request_percentage", 1);
  const FetchRequest request{
      .max_wait_ms = 5000, .min_bytes = 1, .topics = {{.topic = "t", .partitions = {{}}}}};
  EXPECT_EQ(client_.call<FetchResponse>(request, 12).throttle_time_ms, 0);
}

TEST_F(ClientQuotas, measured_work_counts_towards_the_request_percentage) {
  set({{"client-id", "test"}}, "request_percentage", 1);
  ConnectionInfo connection(rig_.node.loop(), &rig_.node.loop());
  const ApiMetrics metrics;
  RequestContext context(connection, metrics);
  context.client_id = "test";
  {
    const WorkTimer timer(rig_.broker, context);
    rig_.world.run_for(105ms);
  }
  EXPECT_NEAR(produce_as("test", 1), 500, 20);
}

TEST_F(ClientQuotas, mutations_are_refused_by_topic_once_the_bucket_is_overdrawn) {
  set(kMe, "controller_mutation_rate", 1);
  const auto answer = create({"a", "b", "c"});
  EXPECT_EQ(answer.topics.at(1).error_code, 0);
  EXPECT_EQ(answer.topics.at(2).error_code, code(K::throttling_quota_exceeded));
  EXPECT_EQ(answer.throttle_time_ms, 5000);
  EXPECT_FALSE(rig_.engine.state.find("c"));
  EXPECT_EQ(create({"a"}).topics.at(0).error_code, code(K::topic_already_exists));
  rig_.world.run_for(5s);
  EXPECT_EQ(create({"c"}).topics.at(0).error_code, 0);
}

TEST_F(ClientQuotas, mutations_in_old_versions_are_made_and_delayed) {
  set(kMe, "controller_mutation_rate", 1);
  const auto answer = create({"a", "b", "c"}, 5);
  EXPECT_EQ(answer.topics.at(2).error_code, 0);
  EXPECT_EQ(answer.throttle_time_ms, 13'000);
}

TEST_F(ClientQuotas, a_refused_mutation_costs_nothing) {
  set(kMe, "controller_mutation_rate", 1);
  for (int i = 0; i < 5; ++i) EXPECT_EQ(create({"t"}).throttle_time_ms, 0);
}

TEST_F(ClientQuotas, added_and_deleted_partitions_are_mutations) {
  set(kMe, "controller_mutation_rate", 1);
  const auto grow = [&](std::int32_t count) {
    const CreatePartitionsRequest request{
        .topics = {{.name = "t", .count = count, .assignments = std::nullopt}}};
    return rig_.connect().call<CreatePartitionsResponse>(request, 3);
  };
  const auto remove = [&](std::int16_t version) {
    return rig_.connect().call<DeleteTopicsResponse>(DeleteTopicsRequest{.topic_names = {"t"}},
                                                     version);
  };
  EXPECT_EQ(grow(22).results.at(0).error_code, 0);
  const auto refused = grow(23);
  EXPECT_EQ(refused.results.at(0).error_code, code(K::throttling_quota_exceeded));
  EXPECT_NEAR(refused.throttle_time_ms, 9000, 50);
  EXPECT_EQ(remove(5).responses.at(0).error_code, code(K::throttling_quota_exceeded));
  EXPECT_NEAR(remove(4).throttle_time_ms, 31'000, 50);
}

TEST_F(ClientQuotas, a_topic_that_is_created_on_first_use_is_a_mutation) {
  set(kMe, "controller_mutation_rate", 0.05);
  const MetadataRequest request{.topics = {{{.name = "n"}}}, .allow_auto_topic_creation = true};
  EXPECT_EQ(client_.call<MetadataResponse>(request, 12).throttle_time_ms, 9000);
}

TEST_F(ClientQuotas, connections_beyond_the_rate_of_their_address_are_closed_after_a_delay) {
  // Another broker stores the quota, and no request comes that would notice it.
  const auth::QuotaId id{{.ip = {auth::EntityPart::Form::by_default, ""}},
                         auth::QuotaKind::connection_creation_rate};
  rig_.engine.security_state.write({api::SecurityKind::quota, key_of(id), "1"});
  rig_.world.run_for(1s);
  std::vector<testing::RawClient> clients;
  clients.reserve(40);
  for (int i = 0; i < 40; ++i) clients.push_back(rig_.connect("10.0.0.1"));
  testing::RawClient other = rig_.connect("10.0.0.2");
  EXPECT_FALSE(clients[10].closes(300ms));
  EXPECT_TRUE(clients.back().closes(1ms)) << "too many wait already";
  EXPECT_TRUE(clients[10].closes(1s));
  EXPECT_FALSE(clients[9].closes(2s));
  EXPECT_FALSE(other.closes(2s));
}

}  // namespace
}  // namespace weir::broker::handlers
