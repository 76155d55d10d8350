// GroupSettings: what the configuration says of one group of the consumer protocol.
//
// A group's own config wins over the brokers', within the bounds that the brokers' configs set
// (`group.consumer.min.…`, `group.consumer.max.…`): bounds that were moved later count as well.
// Tests: broker/handlers/consumer_groups_test.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/config/sources.h"

namespace weir::broker::config {

struct GroupSettings {
  std::int32_t session_timeout_ms = 0;
  std::int32_t heartbeat_interval_ms = 0;
  std::int32_t assignment_interval_ms = 0;
  std::int32_t members_max = 0;
  /// The first assignor serves members that do not name one.
  std::vector<std::string> assignors;
  bool may_upgrade = false;
  bool may_downgrade = false;
  /// Whether the consumer protocol is switched on.
  bool enabled = false;
};

GroupSettings group_settings(const Sources& sources, std::string_view group);

/// Returns why an otherwise valid value cannot be set on a group, or an empty text.
std::string group_value_problem(const Sources& sources, const ConfigDef& def,
                                std::string_view value);

/// Kafka describes a few group configs only where the group sets them.
bool is_listed_only_when_set(const ConfigDef& def);

}  // namespace weir::broker::config
