#include "cli/session.h"

#include "base/units.h"
#include "cli/printable.h"
#include "cli/security/remedies.h"

namespace weir::cli {
namespace {

constexpr OptionSpec kClusterOptions[] = {
    {.name = "bootstrap",
     .value_name = "HOST:PORT[,…]",
     .help = "Brokers to ask first.",
     .fallback = "localhost:9092",
     .from_environment = true,
     .letter = 'b'},
    {.name = "output",
     .kind = OptionKind::choice,
     .value_name = "text|json",
     .help = "For people, or one JSON value per line for programs.",
     .fallback = "text",
     .choices = "text|json",
     .from_environment = true,
     .letter = 'o'},
    {.name = "timeout",
     .kind = OptionKind::duration,
     .value_name = "DURATION",
     .help = "How long to try; less where no broker listens.",
     .fallback = "30s",
     .from_environment = true},
    {.name = "tls",
     .kind = OptionKind::flag,
     .help = "Connect with TLS. --tls-ca and --tls-cert imply it.",
     .from_environment = true},
    {.name = "tls-ca",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Authorities that sign the certificates of the brokers.",
     .fallback_note = "those of this machine",
     .from_environment = true},
    {.name = "tls-cert",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Certificate to show to the brokers.",
     .from_environment = true},
    {.name = "tls-key",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Private key of that certificate.",
     .fallback_note = "the key in --tls-cert",
     .from_environment = true},
    {.name = "user",
     .value_name = "NAME",
     .help = "Sign in as this user.",
     .least = 1,
     .from_environment = true},
    {.name = "password-file",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "File with the password of --user.",
     .fallback_note = "WEIR_PASSWORD, or ask",
     .from_environment = true},
    {.name = "password",
     .value_name = "PASSWORD",
     .help = "Taken only from the variable, because others can read a command line.",
     .from_environment = true,
     .secret = true},
    {.name = "sasl-mechanism",
     .kind = OptionKind::choice,
     .value_name = "NAME",
     .help = "SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN.",
     .fallback_note = "SCRAM-SHA-256",
     .choices = "SCRAM-SHA-256|SCRAM-SHA-512|PLAIN",
     .from_environment = true},
    {.name = "command-config",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Kafka's client.properties, for addresses, TLS and sign-in. Options count before it.",
     .from_environment = true},
};

/// A value that is not a whole number of milliseconds or bytes is left for the broker to check.
std::string without_units(std::string_view key, const std::string& value) {
  if (value == "forever" && (key == "retention.ms" || key == "log.retention.ms")) return "-1";
  if (key.ends_with(".ms")) {
    const std::optional<Duration> time = parse_duration(value).value_or(std::nullopt);
    if (time && *time % 1ms == Duration(0)) return std::to_string(*time / 1ms);
  }
  if (key.ends_with(".bytes"))
    if (Result<std::uint64_t> size = parse_size(value)) return std::to_string(*size);
  return value;
}

std::string_view about_unsupported(std::string_view message) {
  if (message.contains("has no transactions")) return "";
  if (message.contains("TransactionsRequest: the broker does not offer") ||
      message.contains("DescribeProducersRequest: the broker does not offer"))
    return "this cluster offers no transactions, or no way to look at them; a gateway to NATS has "
           "none";
  return "the broker is too old or too new for this command";
}

}  // namespace

std::span<const OptionSpec> cluster_options() { return kClusterOptions; }

MonoTime Session::deadline() const {
  std::optional<Duration> timeout = settings.duration("timeout");
  return timeout ? cluster.loop().now() + *timeout : MonoTime::max();
}

void Session::note(const std::string& sentence) const {
  // A sentence may quote the broker. Its later lines are kept, as some of ours have several.
  std::string text = "weir " + std::string(settings.command().path) + ": ";
  for (std::string_view rest = sentence; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    text.append(printable(line)).append("\n");
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  console.err(text);
}

ExitStatus Session::fail(const Error& error, const Advice& advice) const {
  // The reader of our output has gone, or the user pressed Ctrl-C; neither needs a message.
  if (error.is(ErrorCode::cancelled)) return ExitStatus::failed;
  std::string line = error.message;
  if (line.ends_with('.')) line.pop_back();
  std::string_view next = next_step(error, cluster.has_answered(), advice);
  if (const auto& credentials = cluster.options().credentials;
      credentials && (!settings.has("user") || settings.text("user") != credentials->user))
    next = remedy_in_file(error).value_or(next);
  if (!next.empty()) line.append("; ").append(next);
  note(line);
  return ExitStatus::failed;
}

ExitStatus Session::refuse(const Error& error) const {
  note(error.message);
  return ExitStatus::usage;
}

std::string_view next_step(const Error& error, bool answered, const Advice& advice) {
  if (const std::optional<std::string_view> remedy = security_remedy(error)) return *remedy;
  if (!answered) {
    // Nobody was there, or somebody who is no broker: the address is what can be wrong.
    if (error.is(ErrorCode::configuration) || error.is(ErrorCode::unavailable) ||
        error.is(ErrorCode::closed) || error.is(ErrorCode::timed_out))
      return "is a broker running there (`weir` starts one)? --bootstrap names another";
    if (error.is(ErrorCode::corrupt))
      return "--bootstrap needs a listener for Kafka clients, by default port 9092; 9093 is for "
             "admin HTTP";
  }
  switch (error.code) {
    case ErrorCode::not_found: return advice.not_found;
    case ErrorCode::already_exists: return advice.already_exists;
    case ErrorCode::precondition: return advice.precondition;
    case ErrorCode::timed_out: return "--timeout gives it longer";
    case ErrorCode::unavailable: return "the broker's log and its /readyz page say more";
    case ErrorCode::closed: return "the broker went away; try again";
    case ErrorCode::unsupported: return about_unsupported(error.message);
    case ErrorCode::corrupt: return "`weir verify` checks what the store holds";
    default: return "";
  }
}

Result<std::pair<std::string, std::string>> parse_pair(const Setting& setting) {
  std::size_t equals = setting.text.find('=');
  if (equals == std::string::npos || equals == 0)
    return weir::fail(ErrorCode::invalid_argument,
                      setting.source + ": '" + setting.text + "' is not of the form key=value");
  return std::pair{setting.text.substr(0, equals), setting.text.substr(equals + 1)};
}

Result<std::vector<std::pair<std::string, std::string>>> config_pairs(const Settings& settings) {
  std::vector<std::pair<std::string, std::string>> pairs;
  for (const Setting& setting : settings.all("config")) {
    auto pair = parse_pair(setting);
    if (!pair) return std::unexpected(pair.error());
    pairs.emplace_back(pair->first, without_units(pair->first, pair->second));
  }
  return pairs;
}

}  // namespace weir::cli
