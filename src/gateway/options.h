// What a person or a test can set about a gateway. Values are already validated by `app`.
#pragma once

#include <cstdint>
#include <optional>

#include "base/time.h"
#include "engine/options.h"
#include "nats/stream.h"

namespace weir::gateway {

inline constexpr Duration kRetentionDefault = 168h;
inline constexpr std::int64_t kRetentionBytesDefault = 256 << 20;

struct Options {
  /// What concerns records in a bucket has no effect.
  engine::Options cluster;
  /// A new stream has at least this many replicas, and more if its topic asks for them.
  std::int32_t replicas = 1;
  nats::Storage storage = nats::Storage::file;
  /// These limit each partition of a new topic, and the streams that are found without any limit at
  /// the start. Empty means no limit. Where the engine is given `topic_configs`, their defaults
  /// apply instead.
  std::optional<Duration> retention = kRetentionDefault;
  std::optional<std::int64_t> retention_bytes = kRetentionBytesDefault;
  /// All streams are listed this often, because the server's advisories can get lost.
  Duration survey_interval = 10min;
};

}  // namespace weir::gateway
