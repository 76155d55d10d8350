#include "broker/error_map.h"

#include <algorithm>
#include <array>

namespace weir::broker {
namespace {

using K = KafkaError;
using R = api::Refusal;
using E = ErrorCode;

/// What one class of APIs says when the broker could not do what was asked.
struct Row {
  ApiClass api;
  /// The request was not carried out, and may work later.
  K not_now;
  /// The request may have taken effect, or may still do so.
  K unclear = not_now;
  /// This broker is leaving or joining the cluster; another one may do it.
  K move_on = not_now;
  K damaged = not_now;
  /// A limit of the cluster is reached.
  K full = not_now;
  /// Clients must not retry this code if the request itself is too large.
  K too_large = K::invalid_request;
};

/// No code for "try again" is safe in all APIs. handlers/outage_test.cc names the clients that the
/// other codes would end or mislead.
constexpr std::array<Row, kApiClasses> kRows = {{
    {.api = ApiClass::produce,
     .not_now = K::not_enough_replicas,
     .unclear = K::request_timed_out,
     .move_on = K::not_leader_or_follower,
     .damaged = K::corrupt_message,
     .too_large = K::message_too_large},
    {.api = ApiClass::fetch,
     .not_now = K::kafka_storage_error,
     .move_on = K::not_leader_or_follower,
     .damaged = K::corrupt_message,
     .too_large = K::kafka_storage_error},
    {.api = ApiClass::metadata,
     .not_now = K::leader_not_available,
     .too_large = K::leader_not_available},
    {.api = ApiClass::admin,
     .not_now = K::request_timed_out,
     .damaged = K::kafka_storage_error,
     .full = K::policy_violation,
     .too_large = K::policy_violation},
    {.api = ApiClass::coordinator, .not_now = K::coordinator_not_available},
    {.api = ApiClass::rebalance, .not_now = K::not_coordinator},
    {.api = ApiClass::offset_commit,
     .not_now = K::coordinator_load_in_progress,
     .too_large = K::invalid_commit_offset_size},
    {.api = ApiClass::offset_fetch, .not_now = K::coordinator_load_in_progress},
    {.api = ApiClass::transaction, .not_now = K::coordinator_load_in_progress},
    {.api = ApiClass::describe_producers, .not_now = K::not_leader_or_follower},
}};

constexpr const Row& row_of(ApiClass api) { return kRows[static_cast<std::size_t>(api)]; }
static_assert(std::ranges::all_of(kRows, [](const Row& row) { return &row_of(row.api) == &row; }));

}  // namespace

ApiClass api_class(std::int16_t api_key) {
  switch (api_key) {
    case 0: return ApiClass::produce;
    case 1:   // Fetch
    case 2:   // ListOffsets
    case 23:  // OffsetForLeaderEpoch
      return ApiClass::fetch;
    case 3:   // Metadata
    case 75:  // DescribeTopicPartitions
      return ApiClass::metadata;
    case 8:   // OffsetCommit
    case 28:  // TxnOffsetCommit
      return ApiClass::offset_commit;
    case 9: return ApiClass::offset_fetch;
    case 11:  // JoinGroup
    case 12:  // Heartbeat
    case 14:  // SyncGroup
      return ApiClass::rebalance;
    case 10:  // FindCoordinator
    case 13:  // LeaveGroup
    case 15:  // DescribeGroups
    case 16:  // ListGroups
    case 42:  // DeleteGroups
    case 47:  // OffsetDelete
    case 68:  // ConsumerGroupHeartbeat
    case 69:  // ConsumerGroupDescribe
      return ApiClass::coordinator;
    case 22:  // InitProducerId
    case 24:  // AddPartitionsToTxn
    case 25:  // AddOffsetsToTxn
    case 26:  // EndTxn
    case 65:  // DescribeTransactions
    case 66:  // ListTransactions
      return ApiClass::transaction;
    case 27:  // WriteTxnMarkers
    case 61:  // DescribeProducers
      return ApiClass::describe_producers;
    default: return ApiClass::admin;
  }
}

KafkaError to_kafka(ApiClass api, api::Refusal refusal) {
  switch (refusal) {
    case R::none:
    case R::duplicate: return K::none;
    case R::malformed: return K::invalid_request;
    case R::unsupported_level:
    case R::guard_mismatch:
    case R::born_before_horizon: return row_of(api).not_now;
    case R::not_registered:
    case R::stale_registration: return row_of(api).move_on;
    case R::unknown_topic:
    case R::unknown_partition: return K::unknown_topic_or_partition;
    case R::topic_exists: return K::topic_already_exists;
    case R::topic_name_collision: return K::invalid_topic_exception;
    case R::invalid_partitions: return K::invalid_partitions;
    case R::invalid_replication_factor: return K::invalid_replication_factor;
    case R::duplicate_forgotten:
      // Producers take it as a success whose offset is unknown.
      return K::duplicate_sequence_number;
    case R::out_of_order_sequence: return K::out_of_order_sequence_number;
    case R::unknown_producer: return K::unknown_producer_id;
    case R::invalid_producer_epoch: return K::invalid_producer_epoch;
    case R::offset_out_of_range: return K::offset_out_of_range;
    case R::not_found: return K::resource_not_found;
    case R::group_not_found: return K::group_id_not_found;
    case R::unknown_member: return K::unknown_member_id;
    case R::fenced_instance: return K::fenced_instance_id;
    case R::illegal_generation: return K::illegal_generation;
    case R::rebalance_in_progress: return K::rebalance_in_progress;
    case R::inconsistent_protocol:
    case R::group_exists: return K::inconsistent_group_protocol;
    case R::group_full: return K::group_max_size_reached;
    case R::group_not_empty: return K::non_empty_group;
    case R::group_reads_topic: return K::group_subscribed_to_topic;
    case R::stale_member_epoch: return K::stale_member_epoch;
    case R::fenced_member_epoch: return K::fenced_member_epoch;
    case R::unreleased_instance: return K::unreleased_instance_id;
    case R::unsupported_assignor: return K::unsupported_assignor;
    case R::limit_reached: return row_of(api).full;
    case R::unknown_transactional_id: return K::invalid_producer_id_mapping;
    case R::not_in_transaction:
    case R::invalid_transaction_state: return K::invalid_txn_state;
    case R::transaction_too_large:
      // A transaction that cannot begin may do so later, and INVALID_TXN_STATE would end its
      // client.
      return api == ApiClass::transaction ? row_of(api).full : K::invalid_txn_state;
  }
  return K::unknown_server_error;
}

KafkaError to_kafka(ApiClass api, ErrorCode failure) {
  switch (failure) {
    case E::invalid_argument: return K::invalid_request;
    case E::corrupt: return row_of(api).damaged;
    case E::timed_out:
    case E::unknown_outcome: return row_of(api).unclear;
    case E::unavailable:
    case E::out_of_space:
    case E::configuration:
    case E::precondition: return row_of(api).not_now;
    case E::cancelled:
    case E::closed: return row_of(api).move_on;
    case E::too_large: return row_of(api).too_large;
    case E::unsupported: return K::unsupported_version;
    case E::not_found:
    case E::already_exists:
    case E::internal: return K::unknown_server_error;
  }
  return K::unknown_server_error;
}

}  // namespace weir::broker
