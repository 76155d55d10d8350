#include "client/kafka_error.h"

namespace weir::client {
namespace {

using enum KafkaError;

constexpr bool kRetry = true;
constexpr bool kRefresh = true;

// Names and retriability are Kafka's public protocol facts.
constexpr KafkaErrorTraits kTraits[] = {
    {unknown_server_error, "UNKNOWN_SERVER_ERROR", false, false, ErrorCode::internal},
    {offset_out_of_range, "OFFSET_OUT_OF_RANGE", false, false, ErrorCode::not_found},
    {corrupt_message, "CORRUPT_MESSAGE", kRetry, false, ErrorCode::corrupt},
    {unknown_topic_or_partition, "UNKNOWN_TOPIC_OR_PARTITION", kRetry, kRefresh,
     ErrorCode::not_found},
    {leader_not_available, "LEADER_NOT_AVAILABLE", kRetry, kRefresh, ErrorCode::unavailable},
    {not_leader_or_follower, "NOT_LEADER_OR_FOLLOWER", kRetry, kRefresh, ErrorCode::unavailable},
    {request_timed_out, "REQUEST_TIMED_OUT", kRetry, false, ErrorCode::timed_out},
    {broker_not_available, "BROKER_NOT_AVAILABLE", kRetry, kRefresh, ErrorCode::unavailable},
    {replica_not_available, "REPLICA_NOT_AVAILABLE", kRetry, kRefresh, ErrorCode::unavailable},
    {message_too_large, "MESSAGE_TOO_LARGE", false, false, ErrorCode::too_large},
    {network_exception, "NETWORK_EXCEPTION", kRetry, kRefresh, ErrorCode::unavailable},
    {coordinator_load_in_progress, "COORDINATOR_LOAD_IN_PROGRESS", kRetry, false,
     ErrorCode::unavailable},
    {coordinator_not_available, "COORDINATOR_NOT_AVAILABLE", kRetry, false, ErrorCode::unavailable},
    {not_coordinator, "NOT_COORDINATOR", kRetry, false, ErrorCode::unavailable},
    {invalid_topic_exception, "INVALID_TOPIC_EXCEPTION", false, false, ErrorCode::invalid_argument},
    {record_list_too_large, "RECORD_LIST_TOO_LARGE", false, false, ErrorCode::too_large},
    {not_enough_replicas, "NOT_ENOUGH_REPLICAS", kRetry, kRefresh, ErrorCode::unavailable},
    {not_enough_replicas_after_append, "NOT_ENOUGH_REPLICAS_AFTER_APPEND", kRetry, kRefresh,
     ErrorCode::unavailable},
    {invalid_required_acks, "INVALID_REQUIRED_ACKS", false, false, ErrorCode::invalid_argument},
    {illegal_generation, "ILLEGAL_GENERATION", false, false, ErrorCode::precondition},
    {inconsistent_group_protocol, "INCONSISTENT_GROUP_PROTOCOL", false, false,
     ErrorCode::invalid_argument},
    {invalid_group_id, "INVALID_GROUP_ID", false, false, ErrorCode::invalid_argument},
    {unknown_member_id, "UNKNOWN_MEMBER_ID", false, false, ErrorCode::precondition},
    {invalid_session_timeout, "INVALID_SESSION_TIMEOUT", false, false, ErrorCode::invalid_argument},
    {rebalance_in_progress, "REBALANCE_IN_PROGRESS", false, false, ErrorCode::precondition},
    {invalid_commit_offset_size, "INVALID_COMMIT_OFFSET_SIZE", false, false, ErrorCode::too_large},
    {topic_authorization_failed, "TOPIC_AUTHORIZATION_FAILED", false, false,
     ErrorCode::configuration},
    {group_authorization_failed, "GROUP_AUTHORIZATION_FAILED", false, false,
     ErrorCode::configuration},
    {cluster_authorization_failed, "CLUSTER_AUTHORIZATION_FAILED", false, false,
     ErrorCode::configuration},
    {invalid_timestamp, "INVALID_TIMESTAMP", false, false, ErrorCode::invalid_argument},
    {unsupported_sasl_mechanism, "UNSUPPORTED_SASL_MECHANISM", false, false,
     ErrorCode::configuration},
    {illegal_sasl_state, "ILLEGAL_SASL_STATE", false, false, ErrorCode::configuration},
    {unsupported_version, "UNSUPPORTED_VERSION", false, false, ErrorCode::unsupported},
    {topic_already_exists, "TOPIC_ALREADY_EXISTS", false, false, ErrorCode::already_exists},
    {invalid_partitions, "INVALID_PARTITIONS", false, false, ErrorCode::invalid_argument},
    {invalid_replication_factor, "INVALID_REPLICATION_FACTOR", false, false,
     ErrorCode::invalid_argument},
    {invalid_replica_assignment, "INVALID_REPLICA_ASSIGNMENT", false, false,
     ErrorCode::invalid_argument},
    {invalid_config, "INVALID_CONFIG", false, false, ErrorCode::invalid_argument},
    {not_controller, "NOT_CONTROLLER", kRetry, kRefresh, ErrorCode::unavailable},
    {invalid_request, "INVALID_REQUEST", false, false, ErrorCode::invalid_argument},
    {unsupported_for_message_format, "UNSUPPORTED_FOR_MESSAGE_FORMAT", false, false,
     ErrorCode::unsupported},
    {policy_violation, "POLICY_VIOLATION", false, false, ErrorCode::configuration},
    {out_of_order_sequence_number, "OUT_OF_ORDER_SEQUENCE_NUMBER", false, false,
     ErrorCode::precondition},
    {duplicate_sequence_number, "DUPLICATE_SEQUENCE_NUMBER", false, false,
     ErrorCode::already_exists},
    {invalid_producer_epoch, "INVALID_PRODUCER_EPOCH", false, false, ErrorCode::precondition},
    {invalid_txn_state, "INVALID_TXN_STATE", false, false, ErrorCode::precondition},
    {invalid_producer_id_mapping, "INVALID_PRODUCER_ID_MAPPING", false, false,
     ErrorCode::precondition},
    {invalid_transaction_timeout, "INVALID_TRANSACTION_TIMEOUT", false, false,
     ErrorCode::invalid_argument},
    {concurrent_transactions, "CONCURRENT_TRANSACTIONS", kRetry, false, ErrorCode::unavailable},
    {transactional_id_authorization_failed, "TRANSACTIONAL_ID_AUTHORIZATION_FAILED", false, false,
     ErrorCode::configuration},
    {security_disabled, "SECURITY_DISABLED", false, false, ErrorCode::configuration},
    {operation_not_attempted, "OPERATION_NOT_ATTEMPTED", false, false, ErrorCode::precondition},
    {kafka_storage_error, "KAFKA_STORAGE_ERROR", kRetry, kRefresh, ErrorCode::unavailable},
    {sasl_authentication_failed, "SASL_AUTHENTICATION_FAILED", false, false,
     ErrorCode::configuration},
    {unknown_producer_id, "UNKNOWN_PRODUCER_ID", false, false, ErrorCode::precondition},
    {reassignment_in_progress, "REASSIGNMENT_IN_PROGRESS", false, false, ErrorCode::unavailable},
    {non_empty_group, "NON_EMPTY_GROUP", false, false, ErrorCode::precondition},
    {group_id_not_found, "GROUP_ID_NOT_FOUND", false, false, ErrorCode::not_found},
    {fenced_leader_epoch, "FENCED_LEADER_EPOCH", kRetry, kRefresh, ErrorCode::unavailable},
    {unknown_leader_epoch, "UNKNOWN_LEADER_EPOCH", kRetry, kRefresh, ErrorCode::unavailable},
    {unsupported_compression_type, "UNSUPPORTED_COMPRESSION_TYPE", false, false,
     ErrorCode::unsupported},
    {offset_not_available, "OFFSET_NOT_AVAILABLE", kRetry, false, ErrorCode::unavailable},
    {member_id_required, "MEMBER_ID_REQUIRED", false, false, ErrorCode::precondition},
    {group_max_size_reached, "GROUP_MAX_SIZE_REACHED", false, false, ErrorCode::too_large},
    {fenced_instance_id, "FENCED_INSTANCE_ID", false, false, ErrorCode::precondition},
    {election_not_needed, "ELECTION_NOT_NEEDED", false, false, ErrorCode::already_exists},
    {invalid_record, "INVALID_RECORD", false, false, ErrorCode::invalid_argument},
    {unstable_offset_commit, "UNSTABLE_OFFSET_COMMIT", kRetry, false, ErrorCode::unavailable},
    {throttling_quota_exceeded, "THROTTLING_QUOTA_EXCEEDED", kRetry, false, ErrorCode::unavailable},
    {producer_fenced, "PRODUCER_FENCED", false, false, ErrorCode::precondition},
    {resource_not_found, "RESOURCE_NOT_FOUND", false, false, ErrorCode::not_found},
    {unacceptable_credential, "UNACCEPTABLE_CREDENTIAL", false, false, ErrorCode::invalid_argument},
    {invalid_update_version, "INVALID_UPDATE_VERSION", false, false, ErrorCode::precondition},
    {feature_update_failed, "FEATURE_UPDATE_FAILED", false, false, ErrorCode::precondition},
    {unknown_topic_id, "UNKNOWN_TOPIC_ID", kRetry, kRefresh, ErrorCode::not_found},
    {inconsistent_topic_id, "INCONSISTENT_TOPIC_ID", kRetry, kRefresh, ErrorCode::not_found},
    {transactional_id_not_found, "TRANSACTIONAL_ID_NOT_FOUND", false, false, ErrorCode::not_found},
    {transaction_abortable, "TRANSACTION_ABORTABLE", false, false, ErrorCode::precondition},
};

}  // namespace

KafkaErrorTraits traits_of(std::int16_t code) {
  for (const KafkaErrorTraits& traits : kTraits)
    if (is(code, traits.code)) return traits;
  return {.code = KafkaError{code}, .name = {}};
}

Error to_error(std::int16_t code, const std::optional<std::string>& message) {
  KafkaErrorTraits traits = traits_of(code);
  std::string text =
      traits.name.empty() ? "Kafka error " + std::to_string(code) : std::string(traits.name);
  if (message && !message->empty()) text.append(": ").append(*message);
  return {traits.as, std::move(text)};
}

}  // namespace weir::client
