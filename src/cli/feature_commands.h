// `weir feature …`: the level of the formats that a cluster writes, and raising it.
//
// Tests: commands_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/session.h"

namespace weir::cli {

rt::Task<ExitStatus> describe_features(Session& session);
rt::Task<ExitStatus> raise_feature(Session& session);

struct BrokerLevel {
  client::BrokerMetadata broker;
  /// The highest weir.version that its program can run; nothing if it does not say.
  std::optional<std::int16_t> level_max;
};

/// Says which brokers keep the cluster from `level`, and what to do about it.
std::string what_holds_back(const std::vector<BrokerLevel>& brokers, std::int16_t level);

}  // namespace weir::cli
