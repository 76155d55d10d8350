#include "broker/features.h"

#include "api/limits.h"
#include "base/narrow.h"

namespace weir::broker {
namespace {

/// Levels of Apache Kafka 4.4.0.
struct KafkaFeature {
  std::string_view name;
  std::int16_t level;
  /// The feature is advertised only if this API is served.
  std::int16_t needs;
};
constexpr KafkaFeature kKafkaFeatures[] = {
    {"group.version", 1, 68},        // ConsumerGroupHeartbeat
    {"metadata.version", 33, 18},    // 4.4-IV2: the versions of the APIs, as ApiVersions lists them
    {"share.version", 2, 76},        // ShareGroupHeartbeat
    {"streams.version", 1, 88},      // StreamsGroupHeartbeat
    {"transaction.version", 2, 26},  // EndTxn
};

constexpr std::uint16_t kLevelOfTransactions = 2;

}  // namespace

bool has_transactions(const Broker& broker) {
  return broker.engine().transactions() != nullptr &&
         broker.engine().feature_level().value >= kLevelOfTransactions;
}

bool is_advertised(const Broker& broker, const HandlerRow& row) {
  return !row.needs_transactions || has_transactions(broker);
}

std::vector<Feature> features_of(const Broker& broker) {
  std::vector<Feature> out;
  for (const KafkaFeature& feature : kKafkaFeatures)
    if (const HandlerRow* row = broker.table().find(feature.needs);
        row != nullptr && is_advertised(broker, *row))
      out.push_back({feature.name, feature.level, feature.level, feature.level});
  // Before genesis is folded there is no level yet.
  const std::uint16_t level = broker.engine().feature_level().value;
  if (level > 0)
    out.push_back({kWeirFeature, narrow<std::int16_t>(level),
                   narrow<std::int16_t>(std::max(level, api::kFeatureLevelNewest)),
                   narrow<std::int16_t>(level)});
  return out;
}

}  // namespace weir::broker
