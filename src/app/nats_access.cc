#include "app/nats_access.h"

#include "app/broker_setup.h"
#include "app/load_settings.h"
#include "app/option_reading.h"
#include "base/narrow.h"
#include "base/units.h"
#include "objstore/url.h"

namespace weir::app {
namespace {

constexpr std::size_t kLogNameBytesMax = 200;

std::unexpected<Error> wrong_url(std::string what) {
  return fail(ErrorCode::invalid_argument, std::move(what));
}

Result<void> read_source(const std::optional<std::string>& path,
                         std::optional<rt::tls::Source>& source) {
  if (!path) return {};
  Result<std::string> bytes = read_small_file(*path);
  if (!bytes) return std::unexpected(bytes.error());
  source = rt::tls::Source{.name = *path, .bytes = Secret(std::move(*bytes))};
  return {};
}

Result<rt::tls::Context> tls_of(const NatsOptions& options) {
  rt::tls::Material material;
  WEIR_TRY(read_source(options.ca, material.trusted));
  WEIR_TRY(read_source(options.certificate, material.certificates));
  WEIR_TRY(read_source(options.key, material.key));
  return rt::tls::Context::for_client(material);
}

Result<void> read_log_options(const objstore::StoreUrl& url, NatsLogUrl& log) {
  WEIR_TRY(objstore::check_options(url, {"replicas", "creds", "ca", "cert", "key"}));
  for (const auto& [name, target] : {std::pair{"creds", &log.nats.credentials},
                                     {"ca", &log.nats.ca},
                                     {"cert", &log.nats.certificate},
                                     {"key", &log.nats.key}})
    if (const auto found = url.options.find(name); found != url.options.end())
      *target = found->second;
  if (log.nats.key && !log.nats.certificate) return wrong_url("key=FILE needs cert=FILE");
  if (const auto found = url.options.find("replicas"); found != url.options.end()) {
    const std::int64_t replicas = parse_integer(found->second).value_or(0);
    if (replicas < 1 || replicas > kNatsReplicasMax)
      return wrong_url("replicas must be from 1 to " + std::to_string(kNatsReplicasMax));
    log.replicas = narrow<std::int32_t>(replicas);
  }
  return {};
}

}  // namespace

Result<std::unique_ptr<NatsAccess>> NatsAccess::open(const Parts& parts,
                                                     const NatsOptions& options) {
  Result<std::vector<nats::ServerUrl>> servers = nats::parse_urls(options.urls.reveal());
  if (!servers) return std::unexpected(servers.error());
  auto access = std::unique_ptr<NatsAccess>(new NatsAccess(parts));
  access->options_.servers = std::move(*servers);
  access->options_.name = "weir on " + host_name();
  access->options_.credentials_file = options.credentials.value_or("");
  if (options.ca || options.certificate) {
    Result<rt::tls::Context> tls = tls_of(options);
    if (!tls) return with_context(tls.error(), "TLS for NATS");
    access->options_.tls = &access->tls_.emplace(std::move(*tls));
  }
  return access;
}

Result<NatsLogUrl> parse_nats_log_url(std::string_view url) {
  // Each server of the list may have a scheme.
  const std::size_t last_scheme = url.substr(0, url.find('?')).rfind("://");
  const std::string_view servers = url.substr(0, url.find_first_of("/?", last_scheme + 3));
  const std::string rest(url.substr(servers.size()));
  // The messages below would repeat the end of such a password.
  if (rest.contains('@'))
    return wrong_url("write '/' and '?' in a password as %2F and %3F, and '@' in an option as %40");
  const Result<objstore::StoreUrl> parsed = objstore::parse_store_url("nats://HOST" + rest, {});
  if (!parsed) return std::unexpected(parsed.error());
  const std::string name = parsed->path.empty() ? "" : parsed->path.substr(1);
  if (!is_name(name) || name.contains('.') || name.size() > kLogNameBytesMax)
    return wrong_url("write nats://HOST:PORT/NAME, with a NAME of at most " +
                     std::to_string(kLogNameBytesMax) + " letters, digits, '-' and '_'");
  NatsLogUrl log{.nats = {.urls = Secret(std::string(servers))}, .stream = "weir-log-" + name};
  WEIR_TRY(read_log_options(*parsed, log));
  return log;
}

}  // namespace weir::app
