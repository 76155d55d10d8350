// The pieces that the config tables are made of. Included by the tables and config_def.cc alone.
// Tests: config_def_test.cc.
#pragma once

#include <cstdint>
#include <limits>

#include "broker/config/config_def.h"

namespace weir::broker::config {

inline constexpr std::int64_t kMax64 = std::numeric_limits<std::int64_t>::max();

namespace checks {

constexpr Check any() { return {}; }
constexpr Check range(std::int64_t low, std::int64_t high) {
  return {.kind = Check::Kind::range, .low = low, .high = high};
}
constexpr Check at_least(std::int64_t low) { return range(low, kMax64); }
constexpr Check range_or_less(std::int64_t low, std::int64_t high) {
  return {.kind = Check::Kind::range_or_less, .low = low, .high = high};
}
constexpr Check one_of(const char* choices) {
  return {.kind = Check::Kind::one_of, .choices = choices};
}
constexpr Check one_of_any_case(const char* choices) {
  return {.kind = Check::Kind::one_of, .choices = choices, .any_case = true};
}
constexpr Check each_of(const char* choices) {
  return {.kind = Check::Kind::each_of, .choices = choices};
}
constexpr Check retention() { return {.kind = Check::Kind::retention}; }
constexpr Check address_limits() { return {.kind = Check::Kind::address_limits}; }
constexpr Check replicas() { return {.kind = Check::Kind::replicas}; }
constexpr Check client_match() { return {.kind = Check::Kind::client_match}; }

}  // namespace checks

/// Each subject of the broker configs has a file. `broker_defs` joins and sorts them.
Defs broker_cluster_defs();
Defs broker_group_defs();
Defs broker_log_defs();
Defs broker_metrics_defs();
Defs broker_network_defs();
Defs broker_replication_defs();
Defs broker_security_defs();
Defs broker_tiering_defs();
Defs broker_transaction_defs();

}  // namespace weir::broker::config
