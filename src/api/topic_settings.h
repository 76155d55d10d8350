// TopicSettings: the configs of a topic that weir acts on, parsed once.
//
// Parsing strings for every partition of every request would cost more than the request, so the
// parsed form is kept per topic and used as long as no config that it came from has changed.
// `local.retention.*` is accepted and has no effect, because all data is remote.
// Tests: broker/config/effective_topic_configs_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <unordered_map>

#include "api/topic_configs.h"
#include "codec/codec.h"
#include "record/limits.h"

namespace weir::api {

/// The initial values are Kafka's defaults.
struct TopicSettings {
  /// `cleanup.policy` may ask for deletion, for compaction, for both or for neither.
  bool remove_old = true;
  bool compact = false;
  /// Retention limits each partition by age and by size; -1 means no limit.
  std::int64_t retention_ms = 604'800'000;
  std::int64_t retention_bytes = -1;

  std::int64_t compaction_lag_ms_min = 0;
  std::int64_t compaction_lag_ms_max = INT64_MAX;
  double dirty_ratio_min = 0.5;
  std::int64_t delete_retention_ms = 86'400'000;

  std::size_t batch_bytes_max = 1'048'588;
  /// Limits the decompressed size of a batch, where the broker has to decompress it.
  std::size_t records_bytes_max = record::limits::records_bytes_max;
  /// A record's timestamp may lie this far before and after the broker's time.
  std::int64_t before_max_ms = INT64_MAX;
  std::int64_t after_max_ms = 3'600'000;
  bool log_append_time = false;
  /// Without a codec, batches stay as the producer compressed them.
  std::optional<codec::Codec> codec;
  int codec_level = codec::level_default;

  friend bool operator==(const TopicSettings&, const TopicSettings&) = default;
};

/// A config that is not set, or a number that does not parse, keeps its default.
TopicSettings parse_topic_settings(const TopicConfigs& configs, const Catalog& catalog,
                                   const TopicInfo& topic);

/// Whether the topic's regions are compressed for storage (`weir.storage.compression`).
bool wants_compression(const TopicConfigs& configs, const Catalog& catalog, const TopicInfo& topic);

/// The versions of a topic's own configs and of the cluster's defaults. Work that was planned under
/// other versions is out of date.
struct SettingsVersion {
  std::int32_t topic = -1;
  std::int32_t defaults = -1;
  friend bool operator==(const SettingsVersion&, const SettingsVersion&) = default;
};
SettingsVersion settings_version(const Catalog& catalog, TopicId topic);

/// A cache serves one source of configs and is used on the engine's loop.
class TopicSettingsCache {
 public:
  /// The reference is valid until the next call.
  const TopicSettings& of(const TopicConfigs& configs, const Catalog& catalog,
                          const TopicInfo& topic);

 private:
  /// A full cache is emptied, which also rids it of deleted topics.
  static constexpr std::size_t kTopicsMax = 100'000;

  struct Item {
    SettingsVersion version;
    std::int32_t local_version = -1;
    TopicSettings settings;
  };
  std::unordered_map<TopicId, Item> items_;
};

}  // namespace weir::api
