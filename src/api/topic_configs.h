// TopicConfigs: the text of each config that is in force for a topic.
//
// Only the broker knows where a value comes from: the topic, a dynamic broker config, an option at
// the start or Kafka's default. It hands an implementation to the engine. topic_settings.h parses
// the values. Tests: broker/config/effective_topic_configs_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/catalog.h"

namespace weir::api {

class TopicConfigs {
 public:
  virtual ~TopicConfigs() = default;
  virtual std::optional<std::string> value(const Catalog& catalog, const TopicInfo& topic,
                                           std::string_view name) const = 0;
  /// Changes whenever a value may have changed although neither the topic's configs nor the
  /// cluster's defaults did.
  virtual std::int32_t local_version(const Catalog&) const { return 0; }
};

/// Knows only what is set on the topic itself, for an engine that runs without a broker.
class OwnTopicConfigs final : public TopicConfigs {
 public:
  std::optional<std::string> value(const Catalog&, const TopicInfo& topic,
                                   std::string_view name) const override {
    const std::string* found = find_config(topic.configs, name);
    return found == nullptr ? std::nullopt : std::optional(*found);
  }
};

}  // namespace weir::api
