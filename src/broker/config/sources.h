// Where the value of a config comes from, as Kafka layers it.
//
// For a broker config the first of these counts: the value set for this broker, the one set for all
// brokers, the one given at the start, the default. For a topic config the topic's own value comes
// before those. `Sources` borrows everything and is made anew for each use, on the engine's loop.
// Values come in their normal form, however they were stored.
// Tests: config_def_test.cc.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/catalog.h"
#include "broker/config/config_def.h"

namespace weir::broker::config {

/// Kafka options given at the start (`--set`, file, environment), by name.
using StaticValues = std::map<std::string, std::string, std::less<>>;

/// The numbers are those that DescribeConfigs sends.
enum class Source : std::int8_t {
  topic = 1,
  dynamic_broker = 2,
  dynamic_default_broker = 3,
  static_broker = 4,
  defaults = 5,
  client_metrics = 7,
  group = 8,
};

struct Layer {
  std::string name;
  std::optional<std::string> value;
  Source source = Source::defaults;
};

struct Sources {
  const StaticValues& given;
  const api::Catalog& catalog;
  NodeId node;
};

/// Lists all values of a broker config, beginning with the one that counts. With `cluster_only` it
/// lists only the value that is set for all brokers.
std::vector<Layer> broker_layers(const Sources& sources, const ConfigDef& def,
                                 bool cluster_only = false);

/// Lists all values of a topic config; `configs` are those set on the topic.
std::vector<Layer> topic_layers(const Sources& sources, const api::ConfigMap& configs,
                                const ConfigDef& def);

/// Lists all values of a config of any resource. Its own `configs` are marked with `source`.
std::vector<Layer> own_layers(const Sources& sources, const api::ConfigMap& configs,
                              const ConfigDef& def, Source source);

/// These return the first valid value, if there is one.
std::optional<std::string> first_usable(const ConfigDef& def, std::vector<Layer> layers);
std::optional<std::string> broker_value(const Sources& sources, std::string_view name);
std::optional<std::string> topic_value(const Sources& sources, const api::ConfigMap& configs,
                                       std::string_view name);

/// These read an integer or boolean config, which must have a default. A stored value that does not
/// parse, because another release wrote it, counts as unset.
std::int64_t broker_integer(const Sources& sources, std::string_view name);
bool broker_boolean(const Sources& sources, std::string_view name);

}  // namespace weir::broker::config
