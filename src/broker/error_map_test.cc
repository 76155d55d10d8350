#include "broker/error_map.h"

#include <gtest/gtest.h>

#include <array>
#include <set>

namespace weir::broker {
namespace {

using K = KafkaError;
using R = api::Refusal;
using E = ErrorCode;
using Row = std::array<K, kApiClasses>;

constexpr Row all(K code) {
  Row row{};
  row.fill(code);
  return row;
}

constexpr Row except(Row row, ApiClass api, K code) {
  row.at(static_cast<std::size_t>(api)) = code;
  return row;
}

/// Only three classes tell one passing trouble from another.
constexpr Row passing(K produce, K fetch, K admin) {
  return {produce,
          fetch,
          K::leader_not_available,
          admin,
          K::coordinator_not_available,
          K::not_coordinator,
          K::coordinator_load_in_progress,
          K::coordinator_load_in_progress,
          K::coordinator_load_in_progress,
          K::not_leader_or_follower};
}
constexpr Row kNotNow =
    passing(K::not_enough_replicas, K::kafka_storage_error, K::request_timed_out);
constexpr Row kMoveOn =
    passing(K::not_leader_or_follower, K::not_leader_or_follower, K::request_timed_out);

template <class Key>
struct Case {
  Key key;
  Row want;
};

// The table once more, by hand: a change has to be made twice, on purpose.
const Case<R> kRefusals[] = {
    {R::none, all(K::none)},
    {R::malformed, all(K::invalid_request)},
    {R::unsupported_level, kNotNow},
    {R::not_registered, kMoveOn},
    {R::stale_registration, kMoveOn},
    {R::unknown_topic, all(K::unknown_topic_or_partition)},
    {R::unknown_partition, all(K::unknown_topic_or_partition)},
    {R::invalid_replication_factor, all(K::invalid_replication_factor)},
    {R::topic_exists, all(K::topic_already_exists)},
    {R::topic_name_collision, all(K::invalid_topic_exception)},
    {R::invalid_partitions, all(K::invalid_partitions)},
    {R::guard_mismatch, kNotNow},
    {R::duplicate, all(K::none)},
    {R::duplicate_forgotten, all(K::duplicate_sequence_number)},
    {R::out_of_order_sequence, all(K::out_of_order_sequence_number)},
    {R::unknown_producer, all(K::unknown_producer_id)},
    {R::invalid_producer_epoch, all(K::invalid_producer_epoch)},
    {R::born_before_horizon, kNotNow},
    {R::offset_out_of_range, all(K::offset_out_of_range)},
    {R::not_found, all(K::resource_not_found)},
    {R::group_not_found, all(K::group_id_not_found)},
    {R::unknown_member, all(K::unknown_member_id)},
    {R::fenced_instance, all(K::fenced_instance_id)},
    {R::illegal_generation, all(K::illegal_generation)},
    {R::rebalance_in_progress, all(K::rebalance_in_progress)},
    {R::inconsistent_protocol, all(K::inconsistent_group_protocol)},
    {R::group_exists, all(K::inconsistent_group_protocol)},
    {R::group_full, all(K::group_max_size_reached)},
    {R::group_not_empty, all(K::non_empty_group)},
    {R::group_reads_topic, all(K::group_subscribed_to_topic)},
    {R::stale_member_epoch, all(K::stale_member_epoch)},
    {R::fenced_member_epoch, all(K::fenced_member_epoch)},
    {R::unreleased_instance, all(K::unreleased_instance_id)},
    {R::unsupported_assignor, all(K::unsupported_assignor)},
    {R::limit_reached,
     passing(K::not_enough_replicas, K::kafka_storage_error, K::policy_violation)},
    {R::unknown_transactional_id, all(K::invalid_producer_id_mapping)},
    {R::not_in_transaction, all(K::invalid_txn_state)},
    {R::invalid_transaction_state, all(K::invalid_txn_state)},
    {R::transaction_too_large,
     except(all(K::invalid_txn_state), ApiClass::transaction, K::coordinator_load_in_progress)},
};

const Case<E> kFailures[] = {
    {E::invalid_argument, all(K::invalid_request)},
    {E::corrupt, passing(K::corrupt_message, K::corrupt_message, K::kafka_storage_error)},
    {E::not_found, all(K::unknown_server_error)},
    {E::already_exists, all(K::unknown_server_error)},
    {E::precondition, kNotNow},
    {E::unavailable, kNotNow},
    {E::unknown_outcome,
     passing(K::request_timed_out, K::kafka_storage_error, K::request_timed_out)},
    {E::timed_out, passing(K::request_timed_out, K::kafka_storage_error, K::request_timed_out)},
    {E::out_of_space, kNotNow},
    {E::configuration, kNotNow},
    {E::too_large,
     {K::message_too_large, K::kafka_storage_error, K::leader_not_available, K::policy_violation,
      K::invalid_request, K::invalid_request, K::invalid_commit_offset_size, K::invalid_request,
      K::invalid_request, K::invalid_request}},
    {E::unsupported, all(K::unsupported_version)},
    {E::cancelled, kMoveOn},
    {E::closed, kMoveOn},
    {E::internal, all(K::unknown_server_error)},
};

template <class Key>
void expect_row(const Case<Key>& c) {
  for (int api = 0; api < kApiClasses; ++api)
    EXPECT_EQ(to_kafka(static_cast<ApiClass>(api), c.key), c.want[static_cast<std::size_t>(api)])
        << "row " << static_cast<int>(c.key) << " class " << api;
}

TEST(ErrorMap, every_refusal_has_its_row) {
  std::set<R> seen;
  for (const Case<R>& c : kRefusals) {
    expect_row(c);
    seen.insert(c.key);
  }
  EXPECT_EQ(seen.size(), static_cast<std::size_t>(R::invalid_replication_factor) + 1)
      << "a row is missing";
}

TEST(ErrorMap, every_error_code_has_its_row) {
  std::set<E> seen;
  for (const Case<E>& c : kFailures) {
    expect_row(c);
    seen.insert(c.key);
  }
  EXPECT_EQ(seen.size(), static_cast<std::size_t>(E::internal) + 1) << "a row is missing";
}

TEST(ErrorMap, a_store_fault_is_never_fatal_to_a_client) {
  const std::set<K> retried = {K::kafka_storage_error,    K::leader_not_available,
                               K::request_timed_out,      K::coordinator_not_available,
                               K::not_leader_or_follower, K::not_enough_replicas,
                               K::not_coordinator,        K::coordinator_load_in_progress};
  for (E failure : {E::unavailable, E::timed_out, E::unknown_outcome, E::out_of_space,
                    E::configuration, E::cancelled})
    for (int api = 0; api < kApiClasses; ++api)
      EXPECT_TRUE(retried.contains(to_kafka(static_cast<ApiClass>(api), failure)));
}

}  // namespace
}  // namespace weir::broker
