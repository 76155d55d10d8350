#include "app/broker_setup.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <span>
#include <vector>

#include "api/peer_endpoint.h"
#include "app/machine.h"
#include "app/security.h"
#include "app/tls_settings.h"
#include "base/units.h"
#include "broker/config/config_def.h"
#include "broker/config/listener_values.h"
#include "cli/option_table.h"
#include "engine/limits.h"

namespace weir::app {
namespace {

/// A memory limit protects nothing if the machine runs out first.
Result<void> check_memory(const BrokerOptions& options) {
  const std::uint64_t wanted = memory_of(options), present = memory_of_machine();
  if (wanted <= present) return {};
  return fail(ErrorCode::invalid_argument,
              "--memory " + format_size(wanted) + " is more than the " +
                  format_size(present >> 20 << 20) +
                  " that this machine or container has; give a quarter to a half of that");
}

std::string advice_for_unknown(std::string_view name) {
  std::vector<std::string_view> names;
  for (const broker::config::ConfigDef& def : broker::config::broker_defs())
    names.emplace_back(def.name);
  // The name of a topic's config is a likely slip for that of its default.
  const auto* of_topic = broker::config::find_def(broker::config::topic_defs(), name);
  const std::string_view meant = of_topic ? of_topic->synonym : cli::closest(name, names);
  if (meant.empty()) return "check its spelling, or leave it out";
  return "did you mean " + std::string(meant) + "?";
}

/// Takes `listener.name.NAME.` and a mechanism off an option's name. Returns nothing if there is no
/// such listener.
std::optional<std::string_view> without_listener(const BrokerOptions& options,
                                                 std::string_view name) {
  if (!name.starts_with("listener.name.")) return name;
  std::vector<std::string_view> listeners = {kAdminListener};
  listeners.reserve(1 + options.listen.size());
  for (const ListenOption& listener : options.listen) listeners.push_back(listener.name);
  for (const std::string_view listener : listeners) {
    for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER", ""}) {
      const std::string prefix = broker::config::prefix_of({listener, mechanism});
      if (name.starts_with(prefix)) return name.substr(prefix.size());
    }
  }
  return std::nullopt;
}

bool may_differ_by_listener(std::string_view key) {
  return key.starts_with("ssl.") || key.starts_with("sasl.") || key == "connections.max.reauth.ms";
}

/// A typing error must not become a broker that silently runs with defaults.
Result<void> check_kafka_options(const BrokerOptions& options) {
  for (const KafkaOption& option : options.kafka) {
    const std::optional<std::string_view> key = without_listener(options, option.name);
    if (!key || (*key != option.name && !may_differ_by_listener(*key)))
      return fail(
          ErrorCode::invalid_argument,
          option.source + ": \"" + option.name + "\" " +
              (key ? "cannot be set for one listener; only the options of TLS and SASL can"
                   : "names no listener of this broker; names are written in lower case here"));
    const broker::config::ConfigDef* def =
        broker::config::find_def(broker::config::broker_defs(), *key);
    if (!def)
      return fail(ErrorCode::invalid_argument, option.source +
                                                   ": there is no Kafka broker option \"" +
                                                   option.name + "\"; " + advice_for_unknown(*key));
    std::string problem = broker::config::value_problem(*def, option.value);
    if (!problem.empty()) return fail(ErrorCode::invalid_argument, option.source + ": " + problem);
  }
  return {};
}

}  // namespace

std::string host_name() {
  std::array<char, 256> name{};
  if (::gethostname(name.data(), name.size() - 1) != 0 || name[0] == 0) return "localhost";
  return name.data();
}

Result<void> check_setup(const BrokerOptions& options, Logger& logger) {
  WEIR_TRY(check_kafka_options(options));
  WEIR_TRY(sign_in_options(options, kafka_values(options)));
  WEIR_TRY(check_memory(options));
  if (options.inline_bytes_max > engine::kInlineBytesMax)
    logger.warn("inline_bytes_lowered",
                {{"to", format_size(engine::kInlineBytesMax)},
                 {"advice", "a log entry holds no more; lower --inline-bytes"}});
  return {};
}

std::uint64_t memory_of(const BrokerOptions& options) {
  return options.memory_bytes.value_or(memory_default());
}

broker::config::StaticValues kafka_values(const BrokerOptions& options) {
  broker::config::StaticValues values;
  for (const KafkaOption& option : options.kafka)
    values.insert_or_assign(option.name, option.value);
  return values;
}

std::string client_addresses(const std::vector<api::BrokerEndpoint>& endpoints) {
  std::string text;
  for (const api::BrokerEndpoint& at : endpoints)
    if (!api::is_peer(at))
      text += (text.empty() ? "" : ",") + at.host + ":" + std::to_string(at.port);
  return text;
}

admin::Door admin_door(const BrokerOptions& options) {
  admin::Door door{.access = options.admin_access, .hosts = options.admin_hosts};
  door.hosts.insert(door.hosts.end(), {host_name(), options.admin->host});
  for (const AdvertiseOption& advertised : options.advertise)
    door.hosts.push_back(advertised.at.host);
  return door;
}

api::BrokerEndpoint endpoint_of(const BrokerOptions& options, const ListenOption& listen,
                                const rt::Endpoint& bound) {
  const AdvertiseOption* advertised = options.advertised(listen);
  rt::Endpoint at = advertised ? advertised->at : rt::Endpoint{listen.at.host, bound.port};
  if (at.port == 0) at.port = bound.port;
  if (means_all_addresses(at.host)) at.host = host_name();
  return {listen.name, std::string(to_string(listen.protocol)), at.host, at.port};
}

void print_ready_line(const BrokerOptions& options, const std::vector<ReadyListener>& listeners,
                      const std::optional<rt::Endpoint>& admin) {
  const std::string line =
      ready_line(listeners, admin, options.admin_tls ? "https" : "http") + "\n";
  std::fwrite(line.data(), 1, line.size(), stdout);
  std::fflush(stdout);
}

broker::BrokerParts with_zones(broker::BrokerParts parts, const BrokerOptions& options) {
  parts.zone = options.zone;
  parts.zone_map = &options.zone_map;
  return parts;
}

void warn_of_missing_zones(const BrokerOptions& options, std::span<const api::BrokerInfo> brokers,
                           Logger& logger) {
  const auto other = std::ranges::find_if(brokers, [&](const api::BrokerInfo& broker) {
    return broker.zone.has_value() != options.zone.has_value();
  });
  if (other == brokers.end()) return;
  logger.warn(
      "broker_without_zone",
      {{"broker", options.zone ? std::to_string(other->node_id.value) : "this one"},
       {"advice", "others have a zone, and their clients are not led to it; give it --zone"}});
}

}  // namespace weir::app
