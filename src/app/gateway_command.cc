#include "app/gateway_command.h"

#include <algorithm>
#include <vector>

#include "app/broker_command.h"
#include "app/option_reading.h"

namespace weir::app {
namespace {

using cli::OptionKind;
using cli::OptionSpec;

// The old names have no variables, because Kubernetes sets WEIR_PORT for a service named weir.
constexpr OptionSpec kOwnOptions[] = {
    {.name = "nats",
     .value_name = "URL[,URL…]",
     .help = "The NATS servers, as nats://[USER:PASSWORD@|TOKEN@]HOST[:PORT] or tls://…. ${VAR} "
             "inserts a variable.",
     .fallback = "nats://localhost:4222",
     .least = 1,
     .from_environment = true},
    {.name = "nats-creds",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Sign in to NATS with this .creds file or NKey seed. It is read for each connection.",
     .fallback_note = "none",
     .from_environment = true},
    {.name = "nats-ca",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Authorities that sign the certificates of the NATS servers, as PEM.",
     .fallback_note = "those of this machine",
     .from_environment = true},
    {.name = "nats-cert",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Certificate chain to show to the NATS servers, as PEM.",
     .fallback_note = "none",
     .from_environment = true},
    {.name = "nats-key",
     .kind = OptionKind::file,
     .value_name = "FILE",
     .help = "Private key of that certificate, as PEM.",
     .fallback_note = "the key in --nats-cert",
     .from_environment = true},
    {.name = "replicas",
     .kind = OptionKind::integer,
     .value_name = "N",
     .help = "Replicas of new streams, the gateway's own included.",
     .fallback = "1",
     .least = 1,
     .most = kNatsReplicasMax,
     .from_environment = true},
    {.name = "storage",
     .kind = OptionKind::choice,
     .value_name = "file|memory",
     .help = "Where the NATS servers keep the streams of new topics.",
     .fallback = "file",
     .choices = "file|memory",
     .from_environment = true},
    {.name = "retention",
     .value_name = "DURATION",
     .help = "Age limit of new streams. Partitions of an old gateway that have no limit at all get "
             "it at the start, which deletes their older records. 0 is the "
             "default, a negative time no limit. CLOUD_KAFKA_RETENTION sets it too.",
     .fallback = "7d",
     .from_environment = true},
    {.name = "retention-bytes",
     .value_name = "SIZE",
     .help = "Size limit of each such stream, which NATS reserves at once. 0 is the default, a "
             "negative size no limit. CLOUD_KAFKA_RETENTION_BYTES sets it too.",
     .fallback = "256MiB",
     .from_environment = true},
    {.name = "pubsub-url", .value_name = "URL", .help = "Another name of --nats."},
    {.name = "pubsub-creds", .value_name = "FILE", .help = "Another name of --nats-creds."},
    {.name = "port",
     .kind = OptionKind::integer,
     .value_name = "PORT",
     .help = "Short for --listen :PORT.",
     .least = 0,
     .most = UINT16_MAX},
    {.name = "admin-port",
     .kind = OptionKind::integer,
     .value_name = "PORT",
     .help = "Short for --admin :PORT; 0 means --admin off.",
     .least = 0,
     .most = UINT16_MAX},
    {.name = "host",
     .value_name = "NAME",
     .help = "What clients are told to connect to, with the port that is bound. Several gateways "
             "may have the same name."},
};

constexpr std::string_view kInStreams = "a gateway keeps everything in the streams of --nats";
constexpr std::string_view kAtOnce = "a gateway writes records to NATS as soon as they arrive";
constexpr std::pair<std::string_view, std::string_view> kRefused[] = {
    {"store", kInStreams},
    {"log", kInStreams},
    {"log-grace", kInStreams},
    {"disk-reserve", kInStreams},
    {"flush-interval-min", kAtOnce},
    {"flush-interval-max", kAtOnce},
    {"segment-bytes", kAtOnce},
    {"inline-bytes", kAtOnce},
    {"request-budget", kAtOnce},
    {"peer", "gateways hear of each other through NATS and need no port for that"},
};

/// Returns nothing for an option of the broker that a gateway has too.
std::string_view why_refused(std::string_view name) {
  for (const auto& [refused, why] : kRefused)
    if (refused == name) return why;
  return {};
}

OptionSpec for_gateway(OptionSpec option) {
  if (option.name == "listen") option.fallback = ":9092";
  if (option.name == "admin") option.fallback = ":9093";
  if (option.name == "advertise")
    option.help = "What clients are told to connect to, for the listener NAME.";
  if (option.name == "cluster-id") {
    option.help = "Refuse to start on the streams of another cluster; names a new one.";
    option.fallback_note = "that of the streams or of their old gateways, else a random one";
  }
  if (option.name == "node-id") option.least = 0;
  if (option.name == "identity") {
    option.fallback = {};
    option.fallback_note = "shared with --host or --node-id, else own";
  }
  return option;
}

std::vector<OptionSpec> gateway_options() {
  std::vector<OptionSpec> all(std::begin(kOwnOptions), std::end(kOwnOptions));
  for (const OptionSpec& option : broker_command().options)
    if (why_refused(option.name).empty()) all.push_back(for_gateway(option));
  return all;
}

std::string as_it_is(const std::string& text) { return text; }
std::string as_listener(const std::string& port) { return ":" + port; }
std::string as_admin(const std::string& port) {
  return port.find_first_not_of("-0") == std::string::npos ? "off" : ":" + port;
}
std::string as_advertised(const std::string& host) {
  const bool is_bare_ipv6 = std::ranges::count(host, ':') > 1 && !host.starts_with('[');
  return (is_bare_ipv6 ? "[" + host + "]" : host) + ":0";
}

struct OldName {
  std::string_view name;
  std::string_view today;
  std::string (*spell)(const std::string&);
};
constexpr OldName kOldNames[] = {
    {"pubsub-url", "nats", as_it_is},     {"pubsub-creds", "nats-creds", as_it_is},
    {"port", "listen", as_listener},      {"admin-port", "admin", as_admin},
    {"host", "advertise", as_advertised},
};

Result<void> take_old_names(cli::Settings& settings) {
  for (const OldName& old : kOldNames) {
    // Deployments pass an empty value for what they do not use.
    if (!settings.has(old.name) || settings.text(old.name).empty()) continue;
    const cli::Setting given = settings.one(old.name);
    if (settings.is_given(old.today))
      return fail(ErrorCode::invalid_argument, given.source + " and --" + std::string(old.today) +
                                                   " set the same thing; leave one out");
    if (old.name == "host" && std::ranges::count(given.text, ':') == 1)
      return wrong(given, "has a port; write --advertise HOST:PORT");
    settings.set(old.today, {{old.spell(given.text), given.source}});
  }
  return {};
}

/// These count after weir's own variables, and before a file of options.
void take_old_variables(cli::Settings& settings, const cli::Environment& environment) {
  for (const auto& [variable, option] : {std::pair{"CLOUD_KAFKA_RETENTION", "retention"},
                                         {"CLOUD_KAFKA_RETENTION_BYTES", "retention-bytes"}}) {
    const auto found = environment.find(variable);
    if (found == environment.end() || found->second.empty()) continue;
    if (!settings.is_given(option) && !settings.one(option).source.starts_with("WEIR_"))
      settings.set(option, {{found->second, variable}});
  }
}

/// The URL gets a scheme here, because only then are its secrets recognised and masked.
Result<void> complete_url(cli::Settings& settings, const cli::Environment& environment) {
  cli::Setting url = settings.one("nats");
  Result<std::string> text = cli::expand_variables(url.text, environment, {});
  if (!text) return with_context(text.error(), url.source);
  url.text = text->substr(std::min(text->find_first_not_of(' '), text->size()));
  if (!url.text.substr(0, url.text.find_first_of(",@")).contains("://"))
    url.text.insert(0, "nats://");
  settings.set("nats", {std::move(url)});
  return {};
}

/// Replicas of the old gateway all have one node id and one name. With an identity of their own,
/// each would stop the other.
void choose_identity(cli::Settings& settings) {
  if (settings.has("identity")) return;
  if (settings.has("host") && !means_all_addresses(settings.text("host")))
    settings.set("identity", {{"shared", "default with --host"}});
  else if (settings.has("node-id"))
    settings.set("identity", {{"shared", "default with --node-id"}});
  else
    settings.set("identity", {{"own", "default"}});
}

}  // namespace

const cli::CommandSpec& gateway_command() {
  static const std::vector<OptionSpec> kOptions = gateway_options();
  static const cli::CommandSpec kGateway = {
      .path = "gateway",
      .summary = "Serve Kafka clients from the streams of NATS JetStream.",
      .description =
          "Each partition is a stream named kafka-TOPIC-N. A gateway keeps nothing itself, so any\n"
          "number of them can run, and each may be killed at any moment. Unlike a broker it\n"
          "listens on all addresses by default. Its ready line, its logs and the sources of its\n"
          "options are those of `weir broker`.",
      .options = kOptions,
      .examples =
          "weir gateway --nats nats://localhost:4222\n"
          "weir gateway --nats nats://a,b,c --replicas 3 --nats-creds weir.creds\n"
          "weir gateway --pubsub-url nats://pubsub:4222 --host stream.example.net --retention 72h"};
  return kGateway;
}

Result<cli::Arguments> parse_gateway_arguments(std::span<const std::string> words) {
  cli::CommandSpec both = gateway_command();
  both.common = broker_command().options;
  if (const Result<cli::Arguments> all = cli::parse_arguments(both, words))
    for (const cli::Arguments::Given& given : all->options)
      if (const std::string_view why = why_refused(given.option->name); !why.empty())
        return fail(ErrorCode::invalid_argument, "--" + std::string(given.option->name) +
                                                     " is for `weir broker`; " + std::string(why));
  return cli::parse_arguments(gateway_command(), words);
}

Result<cli::Settings> load_gateway_settings(const cli::Arguments& arguments,
                                            const ProcessInputs& inputs) {
  Result<cli::Settings> settings = load_settings(gateway_command(), arguments, inputs);
  if (!settings) return settings;
  const Result<cli::Environment> environment = whole_environment(inputs);
  if (!environment) return std::unexpected(environment.error());
  WEIR_TRY(take_old_names(*settings));
  take_old_variables(*settings, *environment);
  WEIR_TRY(complete_url(*settings, *environment));
  choose_identity(*settings);
  return settings;
}

}  // namespace weir::app
