#include "api/topic_settings.h"

#include <algorithm>
#include <charconv>

namespace weir::api {
namespace {

/// Leaves `out` unchanged unless the whole text is a number.
template <class Number>
void read_number(const std::optional<std::string>& text, Number& out) {
  if (!text) return;
  Number number{};
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), number);
  if (error == std::errc() && end == text->data() + text->size()) out = number;
}

std::string_view level_key(codec::Codec codec) {
  switch (codec) {
    case codec::Codec::gzip: return "compression.gzip.level";
    case codec::Codec::lz4: return "compression.lz4.level";
    case codec::Codec::zstd: return "compression.zstd.level";
    case codec::Codec::none:
    case codec::Codec::snappy: break;
  }
  return {};
}

}  // namespace

TopicSettings parse_topic_settings(const TopicConfigs& configs, const Catalog& catalog,
                                   const TopicInfo& topic) {
  const auto value = [&](std::string_view name) { return configs.value(catalog, topic, name); };
  TopicSettings out;
  if (const std::optional<std::string> policy = value("cleanup.policy")) {
    out.remove_old = policy->contains("delete");
    out.compact = policy->contains("compact");
  }
  read_number(value("retention.ms"), out.retention_ms);
  read_number(value("retention.bytes"), out.retention_bytes);

  read_number(value("min.compaction.lag.ms"), out.compaction_lag_ms_min);
  read_number(value("max.compaction.lag.ms"), out.compaction_lag_ms_max);
  read_number(value("min.cleanable.dirty.ratio"), out.dirty_ratio_min);
  read_number(value("delete.retention.ms"), out.delete_retention_ms);

  read_number(value("max.message.bytes"), out.batch_bytes_max);
  read_number(value("max.decompressed.message.bytes"), out.records_bytes_max);
  out.records_bytes_max = std::min(out.records_bytes_max, record::limits::records_bytes_max);
  read_number(value("message.timestamp.before.max.ms"), out.before_max_ms);
  read_number(value("message.timestamp.after.max.ms"), out.after_max_ms);
  out.log_append_time = value("message.timestamp.type") == "LogAppendTime";
  const std::string compression = value("compression.type").value_or("producer");
  if (compression == "uncompressed")
    out.codec = codec::Codec::none;
  else if (compression != "producer")
    out.codec = codec::codec_of_name(compression);
  if (out.codec && !level_key(*out.codec).empty()) {
    int level = codec::level_default;
    read_number(value(level_key(*out.codec)), level);
    if (codec::level_valid(*out.codec, level)) out.codec_level = level;
  }
  return out;
}

bool wants_compression(const TopicConfigs& configs, const Catalog& catalog,
                       const TopicInfo& topic) {
  return configs.value(catalog, topic, "weir.storage.compression") == "zstd";
}

SettingsVersion settings_version(const Catalog& catalog, TopicId topic) {
  const TopicInfo* info = catalog.topic(topic);
  return {info ? info->config_version : -1, catalog.broker_config_version(NodeId(-1))};
}

const TopicSettings& TopicSettingsCache::of(const TopicConfigs& configs, const Catalog& catalog,
                                            const TopicInfo& topic) {
  const SettingsVersion version{topic.config_version, catalog.broker_config_version(NodeId(-1))};
  const std::int32_t local = configs.local_version(catalog);
  auto found = items_.find(topic.id);
  if (found != items_.end() && found->second.version == version &&
      found->second.local_version == local)
    return found->second.settings;
  if (items_.size() >= kTopicsMax) items_.clear();
  Item& item = items_[topic.id];
  item = {version, local, parse_topic_settings(configs, catalog, topic)};
  return item.settings;
}

}  // namespace weir::api
