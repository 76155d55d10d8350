// The options that only a gateway has: its NATS servers, and what its new streams are like.
// Tests: gateway_options_test.cc.
#include <cmath>

#include "app/option_reading.h"
#include "base/narrow.h"
#include "base/units.h"

namespace weir::app {
namespace {

/// NATS refuses a shorter age.
constexpr Duration kRetentionMin = 100ms;
constexpr std::string_view kDigits = "0123456789";

/// Takes the first `count` characters off the front, or all.
std::string_view take(std::string_view& text, std::size_t count) {
  const std::string_view front = text.substr(0, count);
  text.remove_prefix(front.size());
  return front;
}

/// Takes the sign off the front, and returns whether it is a minus.
bool take_sign(std::string_view& text) {
  return (text.starts_with('-') || text.starts_with('+')) && take(text, 1) == "-";
}

/// Parses a sum in weir's units or in Go's, which has fractions and µs: "7d", "1.5h", "168h0m0s".
std::optional<Duration> parse_go_duration(std::string_view text) {
  std::string whole_numbers;
  double fractions_ns = 0;
  while (!text.empty()) {
    const std::string_view whole = take(text, text.find_first_not_of(kDigits));
    if (text.starts_with('.')) text.remove_prefix(1);
    const std::string_view fraction = take(text, text.find_first_not_of(kDigits));
    std::string unit(take(text, text.find_first_of(".0123456789")));
    if (unit == "\u00b5s" || unit == "\u03bcs") unit = "us";
    const Result<std::optional<Duration>> one = parse_duration("1" + unit);
    if (!one || (whole.empty() && fraction.empty())) return std::nullopt;
    whole_numbers.append("0").append(whole).append(unit);
    auto place_ns = static_cast<double>((*one)->count());
    for (const char digit : fraction) fractions_ns += (place_ns /= 10) * (digit - '0');
  }
  if (whole_numbers.empty()) return std::nullopt;
  whole_numbers += std::to_string(std::llround(fractions_ns)) + "ns";
  return parse_duration(whole_numbers).value_or(std::nullopt);
}

cli::Setting default_of(const cli::Settings& settings, std::string_view option) {
  return {std::string(settings.command().find(option)->fallback), "default"};
}

/// Returns nothing for no limit, and zero for the default.
Result<std::optional<Duration>> read_age(const cli::Setting& setting) {
  std::string_view text = setting.text;
  const bool negative = take_sign(text);
  if (text == "0") return Duration(0);
  if (text == "forever" || (negative && parse_integer(text).value_or(0) > 0)) return std::nullopt;
  const std::optional<Duration> age = parse_go_duration(text);
  if (!age) return wrong(setting, "is not a duration; write 7d, 1h30m or 1.5h, or -1 for no limit");
  if (*age == Duration(0)) return age;
  if (negative) return std::nullopt;
  if (*age < kRetentionMin) return wrong(setting, "is less than the 100ms that NATS allows");
  return age;
}

/// Returns nothing for no limit, and zero for the default.
Result<std::optional<std::int64_t>> read_bytes(const cli::Setting& setting) {
  std::string_view text = setting.text;
  const bool negative = take_sign(text);
  const Result<std::uint64_t> bytes = parse_size(text);
  if (!bytes || !std::in_range<std::int64_t>(*bytes))
    return wrong(setting, "is not a size; write 256MiB or 1000000, or -1 for no limit");
  if (negative && *bytes != 0) return std::nullopt;
  return narrow<std::int64_t>(*bytes);
}

Result<void> read_retention(const cli::Settings& settings, GatewayOptions& gateway) {
  Result<std::optional<Duration>> age = read_age(settings.one("retention"));
  if (!age) return std::unexpected(age.error());
  if (*age == Duration(0)) age = read_age(default_of(settings, "retention"));
  gateway.retention = *age;
  Result<std::optional<std::int64_t>> bytes = read_bytes(settings.one("retention-bytes"));
  if (!bytes) return std::unexpected(bytes.error());
  if (*bytes == 0) bytes = read_bytes(default_of(settings, "retention-bytes"));
  gateway.retention_bytes = *bytes;
  return {};
}

/// Clients read the defaults of topics under Kafka's names, so those must say what the streams get.
Result<void> add_kafka_defaults(const GatewayOptions& gateway, std::vector<KafkaOption>& kafka) {
  const KafkaOption age{"log.retention.ms", std::to_string(gateway.retention.value_or(-1ms) / 1ms),
                        "--retention"};
  const KafkaOption bytes{"log.retention.bytes",
                          std::to_string(gateway.retention_bytes.value_or(-1)),
                          "--retention-bytes"};
  const KafkaOption replicas{"default.replication.factor", std::to_string(gateway.replicas),
                             "--replicas"};
  for (const KafkaOption& given : kafka) {
    const bool is_age =
        given.name == "log.retention.hours" || given.name == "log.retention.minutes";
    for (const KafkaOption* own : {&age, &bytes, &replicas})
      if (own->name == (is_age ? age.name : given.name))
        return fail(ErrorCode::invalid_argument, given.source + ": a gateway takes " + given.name +
                                                     " from " + own->source +
                                                     "; give that instead");
  }
  kafka.insert(kafka.end(), {age, bytes, replicas});
  return {};
}

}  // namespace

Result<void> read_gateway(const cli::Settings& settings, BrokerOptions& options) {
  GatewayOptions gateway;
  gateway.nats = {.urls = Secret(settings.text("nats")),
                  .credentials = text_of(settings, "nats-creds"),
                  .ca = text_of(settings, "nats-ca"),
                  .certificate = text_of(settings, "nats-cert"),
                  .key = text_of(settings, "nats-key")};
  if (gateway.nats.key && !gateway.nats.certificate)
    return wrong(settings.one("nats-key"), "needs its certificate; give --nats-cert FILE");
  gateway.replicas = narrow<std::int32_t>(settings.integer("replicas"));
  gateway.in_memory = settings.text("storage") == "memory";
  WEIR_TRY(read_retention(settings, gateway));
  WEIR_TRY(add_kafka_defaults(gateway, options.kafka));
  options.gateway = std::move(gateway);
  return {};
}

}  // namespace weir::app
