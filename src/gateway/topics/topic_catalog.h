// TopicCatalog: the state as clients of a gateway see it.
//
// Partitions come from Records. A topic has the retention and the replicas of its first stream, as
// last seen, and the message size that the server allows. Such a value is shown as set on the topic
// if it was set there or differs from the default. Everything else is the state's.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <vector>

#include "api/topic_configs.h"
#include "gateway/options.h"
#include "gateway/topics/plan.h"
#include "nats/client.h"

namespace weir::gateway {

class Records;

class TopicCatalog final : public api::Catalog {
 public:
  /// All of them outlive the catalog. `records` is not used before the constructor has returned.
  struct Parts {
    const api::Catalog& state;
    Records& records;
    const nats::Client& client;
    const Options& options;
    const api::TopicConfigs* defaults = nullptr;
  };
  explicit TopicCatalog(Parts parts) : parts_(parts) {}

  KnownTopic known(std::string_view name) const;
  /// Takes what the stream of partition 0 says.
  void note_stream(TopicId id, const nats::StreamInfo& first);
  void note_deletion(std::string_view name);
  /// These two free what was kept of topics that have left the state.
  void forget_if_gone(TopicId id);
  void forget_all_gone();

  /// Returns the value of a retention config for a topic that sets `configs`.
  std::string retention(const api::ConfigMap& configs, std::string_view key) const;
  /// Returns the size of the largest batch that the streams of a topic take.
  std::int64_t batch_bytes_max(TopicId id) const;

  const api::TopicInfo* topic(std::string_view name) const override {
    return show(parts_.state.topic(name));
  }
  const api::TopicInfo* topic(TopicId id) const override { return show(parts_.state.topic(id)); }
  void visit_topics(std::string_view from,
                    const std::function<bool(const api::TopicInfo&)>& visit) const override;
  std::optional<api::PartitionInfo> partition(api::PartitionRef at) const override;
  std::vector<api::ProducerInfo> producers(api::PartitionRef at) const override;

  const std::string& cluster_id() const override { return parts_.state.cluster_id(); }
  std::size_t topic_count() const override { return parts_.state.topic_count(); }
  const std::vector<api::BrokerInfo>& brokers() const override { return parts_.state.brokers(); }
  LeaderEpoch placement_epoch() const override { return parts_.state.placement_epoch(); }
  const api::ConfigMap& broker_configs(NodeId node) const override {
    return parts_.state.broker_configs(node);
  }
  std::int32_t broker_config_version(NodeId node) const override {
    return parts_.state.broker_config_version(node);
  }
  const api::ConfigMap& resource_configs(api::ConfigResource type,
                                         std::string_view name) const override {
    return parts_.state.resource_configs(type, name);
  }
  std::int32_t resource_config_version(api::ConfigResource type,
                                       std::string_view name) const override {
    return parts_.state.resource_config_version(type, name);
  }
  std::int32_t resources_version() const override { return parts_.state.resources_version(); }
  void visit_resources(
      api::ConfigResource type,
      const std::function<void(const std::string&, const api::ConfigMap&)>& visit) const override {
    parts_.state.visit_resources(type, visit);
  }

 private:
  /// Apart from the stream, a shown topic is made from these.
  struct Sources {
    std::int32_t config_version = -1;
    std::int32_t defaults_version = -1;
    std::size_t max_payload = 0;

    friend bool operator==(const Sources&, const Sources&) = default;
  };
  struct Shown {
    /// Its `config_version` counts the changes that this gateway has seen.
    api::TopicInfo info;
    Sources sources;
    /// Only the limits and the replicas are kept.
    std::optional<nats::StreamConfig> stream;
    std::optional<nats::UnixNanos> created;
    bool deletion_heard = false;
  };

  const api::TopicInfo* show(const api::TopicInfo* stored) const;
  api::ConfigMap shown_configs(const api::TopicInfo& stored, const Shown& shown) const;
  std::optional<std::string> default_of(std::string_view key) const;

  Parts parts_;
  mutable std::unordered_map<TopicId, Shown> shown_;
};

}  // namespace weir::gateway
