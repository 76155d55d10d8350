#include "gateway/topics/topic_catalog.h"

#include <algorithm>

#include "api/topic_settings.h"
#include "base/units.h"
#include "gateway/records/limits.h"
#include "gateway/records/records.h"
#include "state/topics/configs.h"

namespace weir::gateway {

KnownTopic TopicCatalog::known(std::string_view name) const {
  const api::TopicInfo* stored = parts_.state.topic(name);
  if (stored == nullptr) return {};
  KnownTopic known{.id = stored->id, .partitions = stored->partitions};
  if (const std::string* creation = api::find_config(stored->configs, kCreationConfig))
    known.creation = *creation;
  if (const auto shown = shown_.find(stored->id); shown != shown_.end()) {
    known.created = shown->second.created;
    known.deletion_heard = shown->second.deletion_heard;
  }
  return known;
}

void TopicCatalog::note_stream(TopicId id, const nats::StreamInfo& first) {
  if (parts_.state.topic(id) == nullptr) return;
  Shown& shown = shown_[id];
  shown.created = first.created;
  shown.deletion_heard = false;
  const nats::StreamConfig limits{.name = {},
                                  .replicas = first.config.replicas,
                                  .max_age = first.config.max_age,
                                  .max_bytes = first.config.max_bytes,
                                  .max_message_bytes = first.config.max_message_bytes};
  if (shown.stream == limits) return;
  const bool changed = shown.stream.has_value();
  shown.stream = limits;
  shown.sources = {};
  if (changed) parts_.records.streams_changed(id);
}

void TopicCatalog::note_deletion(std::string_view name) {
  if (const api::TopicInfo* stored = parts_.state.topic(name))
    shown_[stored->id].deletion_heard = true;
}

void TopicCatalog::forget_if_gone(TopicId id) {
  if (parts_.state.topic(id) == nullptr && shown_.erase(id) != 0) parts_.records.forget(id);
}

void TopicCatalog::forget_all_gone() {
  std::vector<TopicId> ids;
  ids.reserve(shown_.size());
  for (const auto& [id, shown] : shown_) ids.push_back(id);
  std::ranges::sort(ids);
  for (const TopicId& id : ids) forget_if_gone(id);
}

std::optional<std::string> TopicCatalog::default_of(std::string_view key) const {
  if (parts_.defaults != nullptr) return parts_.defaults->value(parts_.state, {}, key);
  return std::nullopt;
}

std::string TopicCatalog::retention(const api::ConfigMap& configs, std::string_view key) const {
  if (const std::string* own = api::find_config(configs, key)) return *own;
  const Options& options = parts_.options;
  const std::int64_t given = key == kRetentionBytes ? options.retention_bytes.value_or(-1)
                                                    : options.retention.value_or(-1ms) / 1ms;
  return default_of(key).value_or(std::to_string(given));
}

std::int64_t TopicCatalog::batch_bytes_max(TopicId id) const {
  auto bytes = static_cast<std::int64_t>(parts_.client.server().max_payload);
  const auto shown = shown_.find(id);
  if (shown != shown_.end() && shown->second.stream && shown->second.stream->max_message_bytes > 0)
    bytes = std::min(bytes, shown->second.stream->max_message_bytes);
  return std::max<std::int64_t>(bytes - static_cast<std::int64_t>(kAppendHeaderBytesMax), 0);
}

api::ConfigMap TopicCatalog::shown_configs(const api::TopicInfo& stored, const Shown& shown) const {
  api::ConfigMap configs = stored.configs;
  const auto in_force = [&](std::string_view key) {
    const std::string* own = api::find_config(stored.configs, key);
    return own != nullptr ? std::optional(*own) : default_of(key);
  };
  const auto insist = [&](std::string_view key, const std::string& value) {
    if (in_force(key) != value) state::apply_config(configs, std::string(key), value);
  };
  state::apply_config(configs, std::string(kCreationConfig), std::nullopt);
  if (in_force(kCleanupPolicy)) insist(kCleanupPolicy, "delete");

  // Old gateways take whatever the server takes, so Kafka's default is no limit here.
  std::int64_t bytes = batch_bytes_max(stored.id);
  const std::int64_t asked = parse_integer(in_force(kMessageBytes).value_or("")).value_or(bytes);
  if (api::find_config(stored.configs, kMessageBytes) != nullptr ||
      asked != static_cast<std::int64_t>(api::TopicSettings().batch_bytes_max))
    bytes = std::min(bytes, asked);
  insist(kMessageBytes, std::to_string(bytes));

  if (!shown.stream) return configs;
  for (const std::string_view key : {kRetentionMs, kRetentionBytes}) {
    // Several values stand for "no limit", and the one that was set is the one to show.
    nats::StreamConfig meant = *shown.stream;
    const std::optional<std::string> value = in_force(key);
    if (value) apply_retention(meant, key, *value);
    if (!value || meant != *shown.stream) insist(key, retention_of(*shown.stream, key));
  }
  return configs;
}

const api::TopicInfo* TopicCatalog::show(const api::TopicInfo* stored) const {
  if (stored == nullptr) return nullptr;
  Shown& shown = shown_[stored->id];
  shown.info.partitions = stored->partitions;
  const Sources sources{stored->config_version, parts_.state.broker_config_version(NodeId(-1)),
                        parts_.client.server().max_payload};
  if (shown.sources == sources) return &shown.info;
  shown.sources = sources;
  shown.info.id = stored->id;
  shown.info.name = stored->name;
  shown.info.replication_factor =
      shown.stream ? static_cast<std::int16_t>(std::clamp(shown.stream->replicas, 1, INT16_MAX))
                   : stored->replication_factor;
  shown.info.configs = shown_configs(*stored, shown);
  ++shown.info.config_version;
  return &shown.info;
}

void TopicCatalog::visit_topics(std::string_view from,
                                const std::function<bool(const api::TopicInfo&)>& visit) const {
  parts_.state.visit_topics(from,
                            [&](const api::TopicInfo& stored) { return visit(*show(&stored)); });
}

std::optional<api::PartitionInfo> TopicCatalog::partition(api::PartitionRef at) const {
  return parts_.records.partition(at);
}

std::vector<api::ProducerInfo> TopicCatalog::producers(api::PartitionRef at) const {
  return parts_.records.producers(at);
}

}  // namespace weir::gateway
