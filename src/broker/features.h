// Features: the levels that ApiVersions advertises and UpdateFeatures may change (KIP-584).
//
// Kafka's own features are those of a broker whose APIs are served: a feature is there only if the
// API that it stands for has a row in the handler table, and its level is fixed, because weir has
// no older behaviour to fall back to. `weir.version` is the feature level of the cluster state; it
// rises when an operator says so, after every broker has been upgraded. Transactions, with their
// APIs and their feature, are there from level 2 on.
// Tests: handlers/features_test.cc.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "broker/broker.h"
#include "broker/handler_table.h"

namespace weir::broker {

inline constexpr std::string_view kWeirFeature = "weir.version";

struct Feature {
  std::string_view name;
  std::int16_t lowest = 0;
  std::int16_t highest = 0;
  /// This level is in force in the whole cluster.
  std::int16_t level = 0;
};

/// These are called on the engine's loop, and speak of the state as this broker knows it.
bool has_transactions(const Broker& broker);
bool is_advertised(const Broker& broker, const HandlerRow& row);
/// Lists the features by name.
std::vector<Feature> features_of(const Broker& broker);

}  // namespace weir::broker
