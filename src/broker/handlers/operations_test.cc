// Which operation each API needs on what it names, and that a refusal reaches its answer.
#include <algorithm>
#include <set>

#include "broker/handlers/testing/group_apis.h"
#include "broker/testing/batches.h"
#include "broker/testing/fake_authorizer.h"
#include "wire/alter_configs.h"
#include "wire/alter_partition_reassignments.h"
#include "wire/alter_replica_log_dirs.h"
#include "wire/api_versions.h"
#include "wire/consumer_group_describe.h"
#include "wire/consumer_group_heartbeat.h"
#include "wire/create_partitions.h"
#include "wire/create_topics.h"
#include "wire/delete_records.h"
#include "wire/delete_topics.h"
#include "wire/describe_cluster.h"
#include "wire/describe_configs.h"
#include "wire/describe_log_dirs.h"
#include "wire/describe_producers.h"
#include "wire/describe_quorum.h"
#include "wire/describe_topic_partitions.h"
#include "wire/elect_leaders.h"
#include "wire/fetch.h"
#include "wire/get_telemetry_subscriptions.h"
#include "wire/incremental_alter_configs.h"
#include "wire/init_producer_id.h"
#include "wire/list_config_resources.h"
#include "wire/list_offsets.h"
#include "wire/list_partition_reassignments.h"
#include "wire/metadata.h"
#include "wire/offset_for_leader_epoch.h"
#include "wire/produce.h"
#include "wire/push_telemetry.h"
#include "wire/unregister_broker.h"
#include "wire/update_features.h"

namespace weir::broker::handlers {
namespace {

using namespace wire;
using K = KafkaError;

/// Returns the first error in an answer, at whatever depth its API puts it.
template <class Part>
std::int16_t first_error(const Part& part) {
  std::int16_t error = 0;
  if constexpr (requires { part.error_code; }) error = part.error_code;
  [[maybe_unused]] const auto search = [&](const auto& rows) {
    for (const auto& row : rows)
      if (error == 0) error = first_error(row);
  };
  if constexpr (requires { part.responses; }) search(part.responses);
  if constexpr (requires { part.results; }) search(part.results);
  if constexpr (requires { part.coordinators; }) search(part.coordinators);
  if constexpr (requires { part.groups; }) search(part.groups);
  if constexpr (requires { part.topics; }) search(part.topics);
  if constexpr (requires { part.partitions; }) search(part.partitions);
  if constexpr (requires { part.partition_responses; }) search(part.partition_responses);
  return error;
}

struct Call {
  std::int16_t key;
  std::function<std::int16_t(testing::RawClient&)> error;
};

template <class Response, class Request>
Call call(Request request, std::int16_t version) {
  return {Request::kApiKey, [=](testing::RawClient& client) {
            return first_error(client.call<Response>(request, version));
          }};
}

/// A right on the cluster that the API accepts in the place of narrower ones.
using Unless = std::optional<std::string>;

struct Row {
  Call call;
  /// These are all the rights that the request needs, in the order in which they are checked.
  std::vector<std::string> needs;
  Unless unless = std::nullopt;
};

void PrintTo(const Row& row, std::ostream* out) { *out << find_api(row.call.key)->name; }

std::vector<Row> about_records() {
  return {
      {call<ProduceResponse>(
           ProduceRequest{
               .transactional_id = "x",
               .acks = -1,
               .timeout_ms = 1000,
               .topic_data = {{.name = "t",
                               .partition_data = {{0, BytesChain(testing::make_batch())}}}}},
           9),
       {"write transactional_id x", "write topic t"}},
      {call<FetchResponse>(FetchRequest{.topics = {{.topic = "t", .partitions = {{}}}}}, 12),
       {"read topic t"}},
      {call<ListOffsetsResponse>(ListOffsetsRequest{.topics = {{.name = "t", .partitions = {{}}}}},
                                 7),
       {"describe topic t"}},
      {call<DeleteRecordsResponse>(
           DeleteRecordsRequest{.topics = {{.name = "t", .partitions = {{}}}}}, 2),
       {"delete topic t"}},
      {call<InitProducerIdResponse>(InitProducerIdRequest{.transactional_id = "x"}, 4),
       {"write transactional_id x"}},
      {call<InitProducerIdResponse>(InitProducerIdRequest{.transactional_id = std::nullopt}, 4),
       {"write topic (any)"},
       Unless{"idempotent_write cluster"}},
      {call<OffsetForLeaderEpochResponse>(
           OffsetForLeaderEpochRequest{.topics = {{.topic = "t", .partitions = {{}}}}}, 4),
       {"describe topic t"},
       Unless{"cluster_action cluster"}},
      {call<DescribeProducersResponse>(DescribeProducersRequest{.topics = {{"t", {0}}}}, 0),
       {"read topic t"}},
  };
}

std::vector<Row> about_topics() {
  return {
      {call<MetadataResponse>(MetadataRequest{.topics = {{{.name = "n"}}}}, 12),
       {"describe topic n", "create topic n"},
       Unless{"create cluster"}},
      {call<CreateTopicsResponse>(
           CreateTopicsRequest{
               .topics = {{.name = "n", .num_partitions = 1, .replication_factor = 1}}},
           4),
       {"create topic n"},
       Unless{"create cluster"}},
      {call<DeleteTopicsResponse>(DeleteTopicsRequest{.topic_names = {"t"}}, 5),
       {"describe topic t", "delete topic t"},
       Unless{"delete cluster"}},
      {call<CreatePartitionsResponse>(
           CreatePartitionsRequest{
               .topics = {{.name = "t", .count = 3, .assignments = std::nullopt}}},
           3),
       {"alter topic t"}},
      {call<DescribeTopicPartitionsResponse>(
           DescribeTopicPartitionsRequest{.topics = {{.name = "n"}}}, 0),
       {"describe topic n"}},
      {call<DescribeConfigsResponse>(
           DescribeConfigsRequest{.resources = {{.resource_type = 2, .resource_name = "t"},
                                                {.resource_type = 32, .resource_name = "g"},
                                                {.resource_type = 4}}},
           4),
       {"describe_configs topic t", "describe_configs group g", "describe_configs cluster"}},
      {call<AlterConfigsResponse>(
           AlterConfigsRequest{.resources = {{.resource_type = 2, .resource_name = "t"},
                                             {.resource_type = 32, .resource_name = "g"},
                                             {.resource_type = 4}}},
           2),
       {"alter_configs topic t", "alter_configs group g", "alter_configs cluster"}},
      {call<IncrementalAlterConfigsResponse>(
           IncrementalAlterConfigsRequest{.resources = {{.resource_type = 2, .resource_name = "t"},
                                                        {.resource_type = 32, .resource_name = "g"},
                                                        {.resource_type = 4}}},
           1),
       {"alter_configs topic t", "alter_configs group g", "alter_configs cluster"}},
  };
}

std::vector<Row> about_groups() {
  return {
      {call<OffsetCommitResponse>(
           OffsetCommitRequest{.group_id = "g", .topics = {{.name = "t", .partitions = {{}}}}}, 9),
       {"read group g", "read topic t"}},
      {call<OffsetFetchResponse>(
           OffsetFetchRequest{.group_id = "g",
                              .topics = {{{.name = "t", .partition_indexes = {0}}}}},
           7),
       {"describe group g", "describe topic t"}},
      {call<OffsetDeleteResponse>(
           OffsetDeleteRequest{.group_id = "g", .topics = {{.name = "t", .partitions = {{}}}}}, 0),
       {"delete group g", "read topic t"}},
      {call<FindCoordinatorResponse>(FindCoordinatorRequest{.key = "g"}, 3), {"describe group g"}},
      {call<FindCoordinatorResponse>(FindCoordinatorRequest{.key = "x", .key_type = 1}, 3),
       {"describe transactional_id x"}},
      {call<FindCoordinatorResponse>(
           FindCoordinatorRequest{.key_type = 2, .coordinator_keys = {"s"}}, 6),
       {"cluster_action cluster"}},
      {call<JoinGroupResponse>(JoinGroupRequest{.group_id = "g"}, 4), {"read group g"}},
      {call<HeartbeatResponse>(HeartbeatRequest{.group_id = "g"}, 4), {"read group g"}},
      {call<LeaveGroupResponse>(LeaveGroupRequest{.group_id = "g"}, 4), {"read group g"}},
      {call<SyncGroupResponse>(SyncGroupRequest{.group_id = "g"}, 4), {"read group g"}},
      {call<DescribeGroupsResponse>(DescribeGroupsRequest{.groups = {"g"}}, 5),
       {"describe group g"}},
      {call<DeleteGroupsResponse>(DeleteGroupsRequest{.groups_names = {"g"}}, 2),
       {"delete group g"}},
      {call<ListGroupsResponse>(ListGroupsRequest{}, 5), {}, Unless{"describe cluster"}},
      {call<ConsumerGroupHeartbeatResponse>(
           ConsumerGroupHeartbeatRequest{.group_id = "g", .subscribed_topic_names = {{"t"}}}, 1),
       {"read group g", "describe topic t"}},
      {call<ConsumerGroupDescribeResponse>(ConsumerGroupDescribeRequest{.group_ids = {"g"}}, 1),
       {"describe group g"}},
  };
}

std::vector<Row> about_the_cluster() {
  return {
      {call<AlterReplicaLogDirsResponse>(
           AlterReplicaLogDirsRequest{.dirs = {{.topics = {{"t", {0}}}}}}, 2),
       {"alter cluster"}},
      {call<DescribeLogDirsResponse>(DescribeLogDirsRequest{}, 4), {"describe cluster"}},
      {call<ElectLeadersResponse>(ElectLeadersRequest{}, 2), {"alter cluster"}},
      {call<AlterPartitionReassignmentsResponse>(
           AlterPartitionReassignmentsRequest{.topics = {{.name = "t", .partitions = {{}}}}}, 0),
       {"alter cluster"}},
      {call<ListPartitionReassignmentsResponse>(ListPartitionReassignmentsRequest{}, 0),
       {"describe cluster"}},
      {call<DescribeQuorumResponse>(DescribeQuorumRequest{}, 2), {"describe cluster"}},
      {call<UpdateFeaturesResponse>(UpdateFeaturesRequest{}, 1), {"alter cluster"}},
      {call<UnregisterBrokerResponse>(UnregisterBrokerRequest{.broker_id = 77}, 0),
       {"alter cluster"}},
      {call<ListConfigResourcesResponse>(ListConfigResourcesRequest{}, 1),
       {"describe_configs cluster"}},
      {call<ApiVersionsResponse>(ApiVersionsRequest{}, 0), {}},
      {call<DescribeClusterResponse>(DescribeClusterRequest{}, 0), {}},
      {call<GetTelemetrySubscriptionsResponse>(GetTelemetrySubscriptionsRequest{}, 0), {}},
      {call<PushTelemetryResponse>(PushTelemetryRequest{}, 0), {}},
  };
}

std::vector<Row> all_rows() {
  std::vector<Row> all;
  for (const auto& rows : {about_records(), about_topics(), about_groups(), about_the_cluster()})
    all.insert(all.end(), rows.begin(), rows.end());
  return all;
}

std::int16_t error_without(std::string_view right) {
  if (right.contains(" group ")) return code(K::group_authorization_failed);
  if (right.contains(" transactional_id ")) return code(K::transactional_id_authorization_failed);
  if (right.ends_with(" cluster") || right.ends_with("(any)"))
    return code(K::cluster_authorization_failed);
  return code(K::topic_authorization_failed);
}

/// This is a base class so that it outlives the broker.
struct WithRights {
  testing::FakeAuthorizer rights;
};

class Operations : protected WithRights, public GroupApis {
 protected:
  Operations() : GroupApis({}, &rights) {}
};

class EachApi : public Operations, public ::testing::WithParamInterface<Row> {
 protected:
  EachApi() {
    if (row.unless) rights.denied.insert(*row.unless);
  }

  const Row& row = GetParam();
};

INSTANTIATE_TEST_SUITE_P(Table, EachApi, ::testing::ValuesIn(all_rows()));

TEST_P(EachApi, asks_for_the_rights_of_its_row_and_no_others) {
  row.call.error(*client_);
  if (row.unless) EXPECT_EQ(std::erase(rights.asked, *row.unless), 1u);
  EXPECT_EQ(rights.asked, row.needs);
}

TEST_P(EachApi, is_refused_without_any_one_of_them) {
  for (const std::string& right : row.needs) {
    rights.denied.insert(right);
    EXPECT_EQ(row.call.error(*client_), error_without(right)) << right;
    rights.denied.erase(right);
  }
}

TEST_F(Operations, the_table_has_a_row_for_every_api) {
  std::set<std::int16_t> keys;
  for (const Row& row : all_rows()) keys.insert(row.call.key);
  for (const HandlerRow& served : handler_table().rows)
    EXPECT_TRUE(keys.contains(served.key)) << served.key;
}

TEST_F(Operations, lists_leave_out_topics_that_may_not_be_described) {
  ASSERT_EQ(commit(commit_request(1)), 0);
  for (const std::size_t listed : {1, 0}) {
    const MetadataRequest all{.topics = std::nullopt};
    EXPECT_EQ(client_->call<MetadataResponse>(all, 12).topics.size(), listed);
    const DescribeTopicPartitionsRequest page;
    EXPECT_EQ(client_->call<DescribeTopicPartitionsResponse>(page, 0).topics.size(), listed);
    EXPECT_EQ(fetch_all().groups.at(0).topics.size(), listed);
    rights.denied = {"describe topic t"};
  }
}

TEST_F(Operations, a_group_is_listed_by_a_right_on_it_or_on_the_cluster) {
  ASSERT_EQ(commit(commit_request(1)), 0);
  const auto listed_without = [&](std::set<std::string> denied) {
    rights.denied = std::move(denied);
    return client_->call<ListGroupsResponse>(ListGroupsRequest(), 5).groups.size();
  };
  EXPECT_EQ(listed_without({"describe cluster"}), 1u);
  EXPECT_EQ(listed_without({"describe group g"}), 1u);
  EXPECT_EQ(listed_without({"describe cluster", "describe group g"}), 0u);
}

TEST_F(Operations, a_forbidden_group_does_not_shift_the_descriptions_of_others) {
  ASSERT_EQ(commit(commit_request(1)), 0);
  rights.denied = {"describe group secret"};
  const DescribeGroupsRequest request{.groups = {"secret", "g", "unknown"}};
  const auto groups = client_->call<DescribeGroupsResponse>(request, 5).groups;
  EXPECT_EQ(groups.at(0).error_code, code(K::group_authorization_failed));
  EXPECT_EQ(groups.at(1).group_state, "Empty");
  EXPECT_EQ(groups.at(2).group_state, "Dead");
}

TEST_F(Operations, a_topic_is_created_although_its_configs_may_not_be_shown) {
  rights.denied = {"describe_configs topic n"};
  const CreateTopicsRequest request{
      .topics = {{.name = "n", .num_partitions = 1, .replication_factor = 1}}};
  const auto topic = client_->call<CreateTopicsResponse>(request, 7).topics.at(0);
  EXPECT_EQ(topic.error_code, 0);
  EXPECT_EQ(topic.topic_config_error_code, code(K::topic_authorization_failed));
  EXPECT_EQ(topic.num_partitions, -1);
}

TEST_F(Operations, a_consumer_group_is_not_described_if_one_of_its_topics_may_not_be) {
  ConsumerGroupHeartbeatRequest joining{.group_id = "g",
                                        .member_id = "m",
                                        .rebalance_timeout_ms = 1000,
                                        .subscribed_topic_names = {{"t"}}};
  joining.topic_partitions.emplace();
  ASSERT_EQ(client_->call<ConsumerGroupHeartbeatResponse>(joining, 1).error_code, 0);
  rights.denied = {"describe topic t"};
  const ConsumerGroupDescribeRequest request{.group_ids = {"g"}};
  const auto group = client_->call<ConsumerGroupDescribeResponse>(request, 1).groups.at(0);
  EXPECT_EQ(group.error_code, code(K::topic_authorization_failed));
  EXPECT_TRUE(group.members.empty());
}

}  // namespace
}  // namespace weir::broker::handlers
