#include "broker/server_options.h"

#include <array>

#include "base/ensure.h"

namespace weir::broker {
namespace {

constexpr std::string_view kOverrides = "max.connections.per.ip.overrides";
constexpr std::string_view kPerIp = "max.connections.per.ip";
constexpr std::string_view kInAll = "max.connections";
constexpr std::string_view kRate = "max.connection.creation.rate";
/// The overrides come first: they decide whether the limit per address may be 0.
constexpr std::array kLimits = {kOverrides, kPerIp, kInAll, kRate};
constexpr NodeId kAllBrokers{-1};

Result<std::int64_t> given_integer(const config::StaticValues& given, std::string_view name) {
  const config::ConfigDef* def = config::find_def(config::broker_defs(), name);
  ENSURE(def != nullptr && def->default_value != nullptr);
  const auto at = given.find(name);
  const std::string_view text =
      at == given.end() ? std::string_view(def->default_value) : std::string_view(at->second);
  std::string problem = config::value_problem(*def, text);
  if (!problem.empty()) return fail(ErrorCode::invalid_argument, std::move(problem));
  return *config::parse_integer(text);
}

Result<std::map<std::string, std::size_t>> parse_overrides(std::string_view text) {
  std::map<std::string, std::size_t> out;
  for (const std::string& item : config::split_list(text)) {
    const std::size_t colon = item.rfind(':');
    const auto number = colon == std::string::npos
                            ? std::nullopt
                            : config::parse_integer(std::string_view(item).substr(colon + 1));
    if (!number || *number < 0)
      return fail(ErrorCode::invalid_argument,
                  "max.connections.per.ip.overrides: \"" + item + "\" is not address:number");
    out[item.substr(0, colon)] = static_cast<std::size_t>(*number);
  }
  return out;
}

/// `key` is one of kLimits. An error leaves `options` unchanged.
Result<void> set_limit(ServerOptions& options, std::string_view key, const std::string& value) {
  if (key == kOverrides) {
    auto overrides = parse_overrides(value);
    if (!overrides) return std::unexpected(overrides.error());
    options.per_ip_overrides = std::move(*overrides);
    return {};
  }
  auto number = given_integer({{std::string(key), value}}, key);
  if (!number) return std::unexpected(number.error());
  const auto limit = static_cast<std::size_t>(*number);
  if (limit == 0 && (key != kPerIp || options.per_ip_overrides.empty()))
    return fail(ErrorCode::invalid_argument,
                std::string(key) + "=0 would lock out every client; give at least 1");
  if (key == kPerIp) options.connections_per_ip_max = limit;
  if (key == kInAll) options.connections_max = limit;
  if (key == kRate) options.connections_per_second_max = limit;
  return {};
}

}  // namespace

Result<ServerOptions> server_options(const config::StaticValues& given) {
  ServerOptions out;
  auto frame = given_integer(given, "socket.request.max.bytes");
  if (!frame) return std::unexpected(frame.error());
  auto idle = given_integer(given, "connections.max.idle.ms");
  if (!idle) return std::unexpected(idle.error());
  out.frame_bytes_max = static_cast<std::size_t>(*frame);
  // Nearly 300 years in nanoseconds is as good as never.
  const std::int64_t idle_ms_max = Duration::max() / 1ms / 2;
  out.idle_max = (*idle < 0 ? idle_ms_max : std::min(*idle, idle_ms_max)) * 1ms;
  for (std::string_view key : kLimits)
    if (const auto at = given.find(key); at != given.end())
      WEIR_TRY(set_limit(out, key, at->second));
  return out;
}

ServerOptions with_dynamic_limits(ServerOptions options, const config::Sources& sources) {
  for (std::string_view key : kLimits) {
    for (NodeId node : {sources.node, kAllBrokers}) {
      const std::string* value = api::find_config(sources.catalog.broker_configs(node), key);
      if (value && set_limit(options, key, *value)) break;
    }
  }
  return options;
}

}  // namespace weir::broker
