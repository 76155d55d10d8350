#include "app/engine_options.h"

#include <algorithm>
#include <cctype>

#include "base/ensure.h"
#include "broker/config/config_def.h"
#include "engine/limits.h"
#include "engine/segment/region_transform.h"
#include "engine/store_defaults.h"

namespace weir::app {
namespace {

/// A hundred years: more would not fit into a duration.
constexpr std::int64_t kRetentionMinutesMax = 52'560'000;
constexpr std::uint64_t kMergeBytesMin = 2u << 20;

bool is_given(const BrokerOptions& options, std::string_view name) {
  return std::ranges::any_of(options.kafka, [&](const KafkaOption& o) { return o.name == name; });
}

/// The greatest number of milliseconds means "never", and would overflow as a Duration.
std::optional<std::int64_t> parse_option(std::string_view name, const std::string& text) {
  constexpr std::int64_t kMillisMax = kRetentionMinutesMax * 60'000;
  const std::optional<std::int64_t> value = broker::config::parse_integer(text);
  return value && name.ends_with(".ms") ? std::clamp(*value, -kMillisMax, kMillisMax) : value;
}

/// Returns the value of an option that has a default. A given value was checked before.
std::int64_t kafka_integer(const BrokerOptions& options, std::string_view name) {
  const broker::config::ConfigDef* def =
      broker::config::find_def(broker::config::broker_defs(), name);
  ENSURE(def != nullptr);
  std::string text = def->default_value;
  for (const KafkaOption& option : options.kafka)
    if (option.name == name) text = option.value;
  return parse_option(name, text).value_or(0);
}

/// Returns the value of an option, or nothing if it was not given.
std::optional<std::int64_t> given_integer(const broker::config::StaticValues& given,
                                          const char* name) {
  auto found = given.find(name);
  return found == given.end() ? std::nullopt : parse_option(name, found->second);
}

}  // namespace

objstore::StoreKind kind_of(std::string_view url) {
  std::string scheme(url.substr(0, url.find("://")));
  for (char& c : scheme) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  if (scheme == "nats" || scheme == "tls") return objstore::StoreKind::nats;
  if (scheme == "gs") return objstore::StoreKind::gcs;
  if (scheme != "s3") return objstore::StoreKind::local;
  std::string_view bucket =
      url.substr(0, url.find_first_of("/?", std::string_view("s3://").size()));
  return bucket.ends_with("--x-s3") ? objstore::StoreKind::s3_express : objstore::StoreKind::s3;
}

engine::Options engine_options(const BrokerOptions& options, const std::string& version) {
  engine::Options out;
  out.cluster_id = options.cluster_id.value_or("");
  out.node_id = options.node_id;
  out.zone = options.zone;
  out.shared_identity = options.identity == Identity::shared;
  out.software_version = version;
  const objstore::StoreKind store =
      options.gateway ? objstore::StoreKind::nats : kind_of(options.store_url);
  engine::suit_stores(store, options.log_url ? kind_of(*options.log_url) : store, out);
  if (options.flush_interval_min) out.flush_interval_min = *options.flush_interval_min;
  if (options.flush_interval_max) out.flush_interval_max = *options.flush_interval_max;
  // One of the two given alone may pass the default of the other.
  if (!options.flush_interval_min)
    out.flush_interval_min = std::min(out.flush_interval_min, out.flush_interval_max);
  if (!options.flush_interval_max)
    out.flush_interval_max = std::max(out.flush_interval_min, out.flush_interval_max);
  if (options.inline_bytes_max)
    out.inline_bytes = std::min<std::uint64_t>(*options.inline_bytes_max, engine::kInlineBytesMax);
  if (out.beat.inline_length)
    out.beat.inline_length =
        std::clamp(*out.beat.inline_length, options.flush_interval_min.value_or(Duration(0)),
                   out.flush_interval_max);
  if (options.request_budget) {
    out.beat.on = true;
    out.beat.requests_per_second = *options.request_budget;
  }
  if (is_given(options, "broker.session.timeout.ms"))
    out.session_timeout = kafka_integer(options, "broker.session.timeout.ms") * 1ms;
  if (!options.gateway) out.segment_bytes = options.segment_bytes_target;
  const std::int64_t retention = kafka_integer(options, "offsets.retention.minutes");
  out.offsets_retention = std::min(retention, kRetentionMinutesMax) * 1min;
  out.offsets_retention_check = kafka_integer(options, "offsets.retention.check.interval.ms") * 1ms;
  return out;
}

/// Waits for readers and uploads in flight are short where the store is a directory: its log knows
/// the floor, nothing there takes minutes, and requests cost nothing.
engine::MaintenanceOptions maintenance_options(const BrokerOptions& options,
                                               const broker::config::StaticValues& given,
                                               std::uint64_t memory_bytes) {
  engine::MaintenanceOptions out;
  const bool is_free =
      options.store_url.starts_with("file:") || options.store_url.starts_with("memory:");
  if (is_free) {
    out.horizon_interval = 10s;
    out.deletion_delay = 10s;
    out.merge_interval = 10s;
    out.merge_before_compaction = false;
    out.requests_per_second = 100'000;
    out.clock_interval_idle = 1min;
  }
  out.log_grace = std::max(options.log_grace.value_or(Duration(0)), engine::kLogGraceMin);
  if (!options.log_grace) out.log_grace_trusted = Duration(0);
  if (auto ms = given_integer(given, "log.retention.check.interval.ms"))
    out.retention_check = std::chrono::milliseconds(*ms);
  if (auto ms = given_integer(given, "producer.id.expiration.ms"))
    out.producer_expiration = std::chrono::milliseconds(*ms);
  if (auto ms = given_integer(given, "transactional.id.expiration.ms"))
    out.transactional_id_expiration = std::chrono::milliseconds(*ms);
  if (auto ms = given_integer(given, "transaction.remove.expired.transaction.cleanup.interval.ms"))
    out.transactional_id_expiration_check = std::chrono::milliseconds(*ms);
  if (auto ms = given_integer(given, "log.segment.delete.delay.ms"); ms && *ms >= 0) {
    out.deletion_delay = std::chrono::milliseconds(*ms);
    // An upload that takes longer is made again, so it is never very short.
    out.horizon_interval = std::clamp<Duration>(out.deletion_delay, 10s, out.horizon_interval);
  }
  out.compaction_memory_bytes =
      std::min<std::uint64_t>(out.compaction_memory_bytes, memory_bytes / 32);
  if (auto bytes = given_integer(given, "log.cleaner.dedupe.buffer.size"); bytes && *bytes > 0)
    out.compaction_memory_bytes =
        std::min<std::uint64_t>(static_cast<std::uint64_t>(*bytes), memory_bytes / 2);
  if (auto ms = given_integer(given, "log.cleaner.backoff.ms"))
    out.compaction_interval = std::max<Duration>(std::chrono::milliseconds(*ms), 1s);
  // With the keys above, a fifth of the memory (docs/adr/0011-maintenance.md).
  const std::uint64_t pass_wanted = out.merge_pass_bytes;
  // A larger pass joins more spans of each partition, and spares a second merge of them.
  const std::uint64_t pass_max =
      is_free ? pass_wanted : out.merge_segment_bytes * engine::kTransformRatioMax;
  out.merge_pass_bytes = std::clamp(memory_bytes / 8, kMergeBytesMin, pass_max);
  out.merge_borrow_bytes =
      std::min(pass_wanted - std::min(pass_wanted, out.merge_pass_bytes), memory_bytes / 6);
  out.compaction_piece_bytes =
      std::min<std::uint64_t>(out.compaction_piece_bytes, memory_bytes / 72);
  out.merge_segment_bytes = std::min(out.merge_segment_bytes, out.merge_pass_bytes);
  return out;
}

}  // namespace weir::app
