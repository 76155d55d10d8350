// The rights that each API needs on what it names, as data: a request, and the rights in words.
#pragma once

#include "broker/handlers/testing/group_apis.h"
#include "broker/testing/batches.h"
#include "wire/add_offsets_to_txn.h"
#include "wire/add_partitions_to_txn.h"
#include "wire/alter_client_quotas.h"
#include "wire/alter_configs.h"
#include "wire/alter_partition_reassignments.h"
#include "wire/alter_replica_log_dirs.h"
#include "wire/alter_user_scram_credentials.h"
#include "wire/api_versions.h"
#include "wire/consumer_group_describe.h"
#include "wire/consumer_group_heartbeat.h"
#include "wire/create_acls.h"
#include "wire/create_delegation_token.h"
#include "wire/create_partitions.h"
#include "wire/create_topics.h"
#include "wire/delete_acls.h"
#include "wire/delete_records.h"
#include "wire/delete_topics.h"
#include "wire/describe_acls.h"
#include "wire/describe_client_quotas.h"
#include "wire/describe_cluster.h"
#include "wire/describe_configs.h"
#include "wire/describe_delegation_token.h"
#include "wire/describe_log_dirs.h"
#include "wire/describe_producers.h"
#include "wire/describe_quorum.h"
#include "wire/describe_topic_partitions.h"
#include "wire/describe_transactions.h"
#include "wire/describe_user_scram_credentials.h"
#include "wire/elect_leaders.h"
#include "wire/end_txn.h"
#include "wire/expire_delegation_token.h"
#include "wire/fetch.h"
#include "wire/get_telemetry_subscriptions.h"
#include "wire/incremental_alter_configs.h"
#include "wire/init_producer_id.h"
#include "wire/list_config_resources.h"
#include "wire/list_offsets.h"
#include "wire/list_partition_reassignments.h"
#include "wire/list_transactions.h"
#include "wire/manage_rights.h"
#include "wire/metadata.h"
#include "wire/offset_for_leader_epoch.h"
#include "wire/produce.h"
#include "wire/push_telemetry.h"
#include "wire/renew_delegation_token.h"
#include "wire/sasl_authenticate.h"
#include "wire/sasl_handshake.h"
#include "wire/txn_offset_commit.h"
#include "wire/unregister_broker.h"
#include "wire/update_features.h"
#include "wire/write_txn_markers.h"

namespace weir::broker::handlers::rights_table {

using namespace wire;

/// Returns the first error in an answer, at whatever depth its API puts it.
template <class Part>
std::int16_t first_error(const Part& part) {
  std::int16_t error = 0;
  if constexpr (requires { part.error_code; }) error = part.error_code;
  if constexpr (requires { part.partition_error_code; }) error = part.partition_error_code;
  [[maybe_unused]] const auto search = [&](const auto& rows) {
    for (const auto& row : rows)
      if (error == 0) error = first_error(row);
  };
  if constexpr (requires { part.responses; }) search(part.responses);
  if constexpr (requires { part.results; }) search(part.results);
  if constexpr (requires { part.entries.begin(); }) search(part.entries);
  if constexpr (requires { part.filter_results; }) search(part.filter_results);
  if constexpr (requires { part.coordinators; }) search(part.coordinators);
  if constexpr (requires { part.groups; }) search(part.groups);
  if constexpr (requires { part.topics; }) search(part.topics);
  if constexpr (requires { part.partitions; }) search(part.partitions);
  if constexpr (requires { part.partition_responses; }) search(part.partition_responses);
  if constexpr (requires { part.markers; }) search(part.markers);
  if constexpr (requires { part.transaction_states; }) search(part.transaction_states);
  if constexpr (requires { part.results_by_partition; }) search(part.results_by_partition);
  if constexpr (requires { part.results_by_topic_v3_and_below; })
    search(part.results_by_topic_v3_and_below);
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

inline void PrintTo(const Row& row, std::ostream* out) { *out << find_api(row.call.key)->name; }

inline std::vector<Row> about_records() {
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

inline std::vector<Row> about_transactions() {
  return {
      {call<AddPartitionsToTxnResponse>(
           AddPartitionsToTxnRequest{.v3_and_below_transactional_id = "x",
                                     .v3_and_below_topics = {{"t", {0}}}},
           3),
       {"write transactional_id x", "write topic t"}},
      {call<AddPartitionsToTxnResponse>(
           AddPartitionsToTxnRequest{
               .transactions = {{.transactional_id = "x", .topics = {{"t", {0}}}}}},
           5),
       {"cluster_action cluster"}},
      {call<AddOffsetsToTxnResponse>(
           AddOffsetsToTxnRequest{.transactional_id = "x", .group_id = "g"}, 4),
       {"write transactional_id x", "read group g"}},
      {call<TxnOffsetCommitResponse>(
           TxnOffsetCommitRequest{.transactional_id = "x",
                                  .group_id = "g",
                                  .topics = {{.name = "t", .partitions = {{}}}}},
           5),
       {"write transactional_id x", "read group g", "read topic t"}},
      {call<EndTxnResponse>(EndTxnRequest{.transactional_id = "x"}, 5),
       {"write transactional_id x"}},
      {call<WriteTxnMarkersResponse>(WriteTxnMarkersRequest{.markers = {{.topics = {{"t", {0}}}}}},
                                     1),
       {"cluster_action cluster"},
       Unless{"alter cluster"}},
      {call<DescribeTransactionsResponse>(DescribeTransactionsRequest{{"x"}}, 0),
       {"describe transactional_id x"}},
      // transaction_admin_test.cc shows what the list and a description leave out.
      {call<ListTransactionsResponse>(ListTransactionsRequest{}, 2), {}},
  };
}

inline std::vector<Row> about_topics() {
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

inline std::vector<Row> about_groups() {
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

inline std::vector<Row> about_the_cluster() {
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

inline std::vector<Row> about_security() {
  return {
      {call<DescribeClientQuotasResponse>(DescribeClientQuotasRequest{}, 1),
       {"describe_configs cluster"}},
      {call<AlterClientQuotasResponse>(AlterClientQuotasRequest{.entries = {{}}}, 1),
       {"alter_configs cluster"}},
      {call<DescribeAclsResponse>(DescribeAclsRequest{}, 3), {"describe cluster"}},
      {call<CreateAclsResponse>(CreateAclsRequest{.creations = {{}}}, 3), {"alter cluster"}},
      {call<DeleteAclsResponse>(DeleteAclsRequest{.filters = {{}}}, 3), {"alter cluster"}},
      {call<SaslHandshakeResponse>(SaslHandshakeRequest{}, 1), {}},
      {call<SaslAuthenticateResponse>(SaslAuthenticateRequest{}, 2), {}},
      {call<DescribeUserScramCredentialsResponse>(DescribeUserScramCredentialsRequest{}, 0),
       {"describe cluster"}},
      {call<AlterUserScramCredentialsResponse>(
           AlterUserScramCredentialsRequest{.deletions = {{"u", 1}}}, 0),
       {"alter cluster"}},
      // An anonymous client is refused before any right is asked for. delegation_tokens_test.cc
      // walks the rights of these four: CREATE_TOKENS, DESCRIBE_TOKENS, and DESCRIBE on a token.
      {call<CreateDelegationTokenResponse>(CreateDelegationTokenRequest{}, 2), {}},
      {call<RenewDelegationTokenResponse>(RenewDelegationTokenRequest{}, 2), {}},
      {call<ExpireDelegationTokenResponse>(ExpireDelegationTokenRequest{}, 2), {}},
      {call<DescribeDelegationTokenResponse>(DescribeDelegationTokenRequest{}, 2), {}},
      {call<ManageRightsResponse>(ManageRightsRequest{}, 0), {"describe cluster"}},
      {call<ManageRightsResponse>(ManageRightsRequest{.check = 0}, 0), {"alter cluster"}},
  };
}

inline std::vector<Row> all_rows() {
  std::vector<Row> all;
  for (const auto& rows : {about_records(), about_transactions(), about_topics(), about_groups(),
                           about_the_cluster(), about_security()})
    all.insert(all.end(), rows.begin(), rows.end());
  return all;
}

}  // namespace weir::broker::handlers::rights_table
