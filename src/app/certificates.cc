#include "app/certificates.h"

#include <algorithm>
#include <utility>

namespace weir::app {
namespace {

using rt::tls::Context;
using rt::tls::Material;

constexpr Duration kLookInterval = 2s;
/// A certificate and its key are seldom replaced in the same instant, so one bad look means
/// nothing.
constexpr int kLooksBeforeWarning = 2;
constexpr std::int64_t kWarningDays = 14;
constexpr Duration kWarningInterval = 24h;

struct Loaded {
  Material material;
  Context context;
};

/// Returns nothing if the files still hold `known`.
Result<std::optional<Loaded>> load_files(const TlsSettings& settings, const Material& known) {
  Result<Material> material = read_material(settings);
  if (!material) return std::unexpected(material.error());
  if (*material == known) return std::nullopt;
  Result<Context> context = Context::for_server(*material, settings.rules);
  if (!context) return std::unexpected(context.error());
  return Loaded{std::move(*material), std::move(*context)};
}

}  // namespace

Result<void> Certificates::add(const TlsOptions& own, const broker::config::StaticValues& given,
                               const ListenOption& listener) {
  Result<TlsSettings> settings = tls_settings(own, given, listener);
  if (!settings) return std::unexpected(settings.error());
  Result<std::optional<Loaded>> loaded = load_files(*settings, {});
  if (!loaded) return std::unexpected(loaded.error());
  std::optional<auth::PrincipalMapping> principals;
  if (listener.protocol == Protocol::ssl) {
    auto mapping = auth::PrincipalMapping::parse(settings->mapping_rules);
    if (!mapping) return with_context(mapping.error(), "ssl.principal.mapping.rules");
    principals = std::move(*mapping);
  }
  watched_.push_back(
      {listener.name, std::move(*settings), std::move((*loaded)->material),
       std::make_unique<broker::ListenerTls>((*loaded)->context, std::move(principals)),
       parts_.metrics.gauge("weir_tls_certificate_days_left",
                            "Whole days until the certificate of a listener expires.",
                            "listener=\"" + listener.name + "\"")});
  report_expiry(watched_.back());
  const WallMillis now = parts_.loop.wall_now();
  if (!(*loaded)->context.is_valid_at(now) && (*loaded)->context.expiry() >= now)
    parts_.logger.warn(
        "certificate_not_valid_yet",
        {{"listener", listener.name}, {"advice", "clients refuse it for now; check the clocks"}});
  return {};
}

Result<void> Certificates::load(const BrokerOptions& options,
                                const broker::config::StaticValues& given) {
  for (const ListenOption& listener : options.listen) {
    if (!has_tls(listener.protocol)) continue;
    if (auto added = add(options.tls, given, listener); !added)
      return with_context(added.error(), "listener " + listener.name);
  }
  if (!options.admin_tls) return {};
  // The pages have a sign-in of their own, so they are treated like a listener with SASL.
  if (auto added = add(options.tls, given, {std::string(kAdminListener), Protocol::sasl_ssl, {}});
      !added)
    return with_context(added.error(), "--admin");
  admin_ = &watched_.back().tls->context;
  return {};
}

const broker::ListenerTls* Certificates::of(std::string_view listener) const {
  const auto found = std::ranges::find(watched_, listener, &Watched::listener);
  return found == watched_.end() || &found->tls->context == admin_ ? nullptr : found->tls.get();
}

void Certificates::report_expiry(Watched& watched) const {
  const std::chrono::milliseconds left(watched.tls->context.get().expiry()->value -
                                       parts_.loop.wall_now().value);
  const std::int64_t days = std::chrono::floor<std::chrono::days>(left).count();
  watched.days_left.set(days);
  const MonoTime now = parts_.loop.now();
  if (days >= kWarningDays || (watched.warned_at && now - *watched.warned_at < kWarningInterval))
    return;
  watched.warned_at = now;
  parts_.logger.write(days < 0 ? LogLevel::error : LogLevel::warn,
                      days < 0 ? "certificate_expired" : "certificate_expires",
                      {{"listener", watched.listener},
                       {"days_left", days},
                       {"advice", "renew " + watched.settings.certificates.source.name}});
}

rt::Task<void> Certificates::refresh(Watched& watched) {
  auto loaded = co_await rt::run_blocking(parts_.loop, parts_.workers, [&watched] {
    return load_files(watched.settings, watched.in_force);
  });
  const WallMillis now = parts_.loop.wall_now();
  if (loaded && *loaded && !(*loaded)->context.is_valid_at(now) &&
      watched.tls->context.get().is_valid_at(now))
    loaded = fail(ErrorCode::invalid_argument,
                  watched.settings.certificates.source.name + " has expired, or is not valid yet");
  const std::string problem = loaded ? "" : loaded.error().message;
  if (std::exchange(watched.problem, problem) != problem) watched.problem_looks = 0;
  if (!loaded && ++watched.problem_looks == kLooksBeforeWarning)
    parts_.logger.warn("certificate_not_swapped", {{"listener", watched.listener},
                                                   {"error", problem},
                                                   {"advice", "the old one stays in use"}});
  if (!loaded || !*loaded) co_return;
  watched.in_force = std::move((*loaded)->material);
  watched.tls->context.set((*loaded)->context);
  watched.warned_at.reset();
  parts_.logger.info("certificate_swapped", {{"listener", watched.listener}});
}

rt::Task<void> Certificates::watch() {
  while (!watched_.empty() && !stopping_) {
    if (co_await stop_wanted_.wait_until(parts_.loop.now() + kLookInterval)) break;
    for (Watched& watched : watched_) {
      co_await refresh(watched);
      report_expiry(watched);
    }
  }
}

void Certificates::stop() {
  stopping_ = true;
  stop_wanted_.notify_all();
}

}  // namespace weir::app
