// The configs that are set on brokers, groups and subscriptions of client metrics, and the resource
// whose rights guard them. A topic carries its own. Tests: ../handlers/configs_test.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "broker/access/authorizer.h"
#include "broker/broker.h"

namespace weir::broker {

inline Resource guard_of_configs(api::ConfigResource kind, std::string_view name) {
  if (kind == api::ConfigResource::topic) return Resource::topic(name);
  return kind == api::ConfigResource::group ? Resource::group(name) : Resource::cluster();
}

struct StoredConfigs {
  /// The values are valid until the next suspension.
  const api::ConfigMap* values = nullptr;
  std::int32_t version = 0;
};

/// Node -1 stands for the defaults of all brokers.
inline StoredConfigs stored_configs(const Broker& broker, NodeId node) {
  return {&broker.catalog().broker_configs(node), broker.catalog().broker_config_version(node)};
}

inline StoredConfigs stored_configs(const Broker& broker, api::ConfigResource kind,
                                    std::string_view name) {
  return {&broker.catalog().resource_configs(kind, name),
          broker.catalog().resource_config_version(kind, name)};
}

/// Returns the groups or subscriptions that have configs, in name order.
inline std::vector<std::string> configured_names(const Broker& broker, api::ConfigResource kind) {
  std::vector<std::string> names;
  broker.catalog().visit_resources(
      kind, [&](const std::string& name, const api::ConfigMap&) { names.push_back(name); });
  return names;
}

}  // namespace weir::broker
