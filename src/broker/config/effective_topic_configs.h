// EffectiveTopicConfigs: the value that is set on a topic, or else the default that the broker
// configs give it.
#pragma once

#include "api/topic_configs.h"
#include "broker/config/sources.h"

namespace weir::broker::config {

class EffectiveTopicConfigs final : public api::TopicConfigs {
 public:
  /// `given` outlives this object. Without a `node`, the configs of single brokers are ignored.
  /// Maintenance needs that, because retention must not depend on which broker applies it; for the
  /// same reason all brokers should be started with the same options.
  explicit EffectiveTopicConfigs(const StaticValues& given, NodeId node = NodeId(-1))
      : given_(given), node_(node) {}

  std::optional<std::string> value(const api::Catalog& catalog, const api::TopicInfo& topic,
                                   std::string_view name) const override {
    return topic_value({given_, catalog, node_}, topic.configs, name);
  }
  std::int32_t local_version(const api::Catalog& catalog) const override {
    return catalog.broker_config_version(node_);
  }

 private:
  const StaticValues& given_;
  NodeId node_;
};

}  // namespace weir::broker::config
