#include "broker/sign_in/options.h"

#include <algorithm>
#include <utility>

#include "auth/scram_mechanism.h"
#include "base/ensure.h"
#include "broker/config/listener_values.h"
#include "broker/sign_in/jaas.h"
#include "broker/sign_in/limits.h"

namespace weir::broker {
namespace {

constexpr std::string_view kKeysUrl = "sasl.oauthbearer.jwks.endpoint.url";
constexpr std::string_view kKafkasClasses = "org.apache.kafka.common.security.";
constexpr Duration kBackoffMin = 100ms;

/// Reads the options of one listener, or of one of its mechanisms.
struct OptionReader {
  const config::StaticValues& given;
  config::ListenerScope scope;

  bool has(std::string_view key) const {
    return config::listener_value(given, scope, key) != nullptr;
  }
  /// An option that has neither a value nor a default reads as empty.
  std::string text(std::string_view key) const {
    const config::ConfigDef* def = config::find_def(config::broker_defs(), key);
    ENSURE(def != nullptr);
    if (const std::string* value = config::listener_value(given, scope, key))
      return config::normal_form(*def, *value);
    return def->default_value == nullptr ? "" : def->default_value;
  }
  /// The start has checked the types of all values.
  std::int64_t integer(std::string_view key) const {
    return config::parse_integer(text(key)).value_or(0);
  }
  Duration millis(std::string_view key) const {
    return std::clamp<std::int64_t>(integer(key), 0, kLifetimeMax / 1ms) * 1ms;
  }
};

std::unexpected<Error> invalid(std::string why) {
  return fail(ErrorCode::invalid_argument, std::move(why));
}

/// Whoever gives these options expects them to decide who gets in, so they are not ignored.
Result<void> refuse_other_sources_of_users(const OptionReader& options) {
  WEIR_TRY(refuse_jaas_users(options.text("sasl.jaas.config")));
  const std::string handler = options.text("sasl.server.callback.handler.class");
  if (handler.empty() || handler.starts_with(kKafkasClasses)) return {};
  return invalid("sasl.server.callback.handler.class: weir cannot run the Java class " + handler +
                 "; leave the option out, and add users with `weir user create`");
}

std::vector<std::string> mechanism_names(const OptionReader& options) {
  if (options.has("sasl.enabled.mechanisms"))
    return config::split_list(options.text("sasl.enabled.mechanisms"));
  std::vector<std::string> names = {"SCRAM-SHA-256", "SCRAM-SHA-512", std::string(kPlain)};
  if (OptionReader{options.given, {options.scope.listener, kOAuthBearer}}.has(kKeysUrl))
    names.emplace_back(kOAuthBearer);
  return names;
}

/// Without these two checks, a token that was meant for any other service would open the cluster.
Result<auth::JwtRules> read_jwt_rules(const OptionReader& options) {
  for (const std::string claim : {"issuer", "audience"}) {
    const std::string expected = "sasl.oauthbearer.expected." + claim;
    const std::string waiver = "sasl.oauthbearer.allow.unverified." + claim;
    if (config::split_list(options.text(expected)).empty() && options.text(waiver) != "true")
      return invalid("OAUTHBEARER needs " + expected + ", or else " + waiver + "=true");
  }
  auth::JwtRules rules{
      .audiences = config::split_list(options.text("sasl.oauthbearer.expected.audience")),
      .clock_skew = std::max(options.integer("sasl.oauthbearer.clock.skew.seconds") * 1s, 0s),
      .user_claim = options.text("sasl.oauthbearer.sub.claim.name")};
  if (std::string issuer = options.text("sasl.oauthbearer.expected.issuer"); !issuer.empty())
    rules.issuer = std::move(issuer);
  return rules;
}

Result<OAuthOptions> read_oauth(const OptionReader& options) {
  const std::string prefix = "sasl.oauthbearer.jwks.endpoint.";
  OAuthOptions oauth{
      .keys_url = options.text(kKeysUrl),
      .refresh_interval = std::max(options.millis(prefix + "refresh.ms"), kBackoffMin),
      .backoff_min = std::max(options.millis(prefix + "retry.backoff.ms"), kBackoffMin)};
  oauth.backoff_max = std::max(options.millis(prefix + "retry.backoff.max.ms"), oauth.backoff_min);
  // Java also writes a file's URL with one slash.
  for (const std::string_view scheme : {"file:///", "file:/"})
    if (!oauth.keys_file && oauth.keys_url.starts_with(scheme))
      oauth.keys_file = oauth.keys_url.substr(scheme.size() - 1);
  if (!oauth.keys_file && !oauth.keys_url.starts_with("https://") &&
      !oauth.keys_url.starts_with("http://"))
    return invalid("OAUTHBEARER needs " + std::string(kKeysUrl) +
                   " with https://, http:// or file:///; unsigned tokens are never accepted");
  if (!options.text("sasl.oauthbearer.jwt.validator.class").starts_with(kKafkasClasses))
    return invalid("sasl.oauthbearer.jwt.validator.class: weir cannot run a Java class");
  Result<auth::JwtRules> rules = read_jwt_rules(options);
  if (!rules) return std::unexpected(rules.error());
  oauth.rules = std::move(*rules);
  return oauth;
}

Result<SaslListener> read_listener(const config::StaticValues& given, std::string_view name) {
  const OptionReader options{given, {.listener = name}};
  const std::int64_t frame_bytes = options.integer("sasl.server.max.receive.size");
  if (frame_bytes <= 0) return invalid("sasl.server.max.receive.size would let nobody sign in");
  SaslListener listener{
      .failure_delay = options.millis("connection.failed.authentication.delay.ms"),
      .frame_bytes_max = std::min(static_cast<std::size_t>(frame_bytes), kSignInFrameBytesMax)};
  for (const std::string& mechanism : mechanism_names(options)) {
    if (mechanism != kPlain && mechanism != kOAuthBearer && !auth::scram_mechanism_of(mechanism))
      return invalid("sasl.enabled.mechanisms: weir does not have " + mechanism +
                     "; there are SCRAM-SHA-256, SCRAM-SHA-512, PLAIN and OAUTHBEARER");
    const OptionReader own{given, {.listener = name, .mechanism = mechanism}};
    WEIR_TRY(refuse_other_sources_of_users(own));
    if (mechanism == kOAuthBearer) {
      Result<OAuthOptions> oauth = read_oauth(own);
      if (!oauth) return std::unexpected(oauth.error());
      listener.oauth = std::move(*oauth);
    }
    OfferedMechanism& offered = listener.mechanisms.emplace_back(OfferedMechanism{mechanism});
    if (const Duration lifetime = own.millis("connections.max.reauth.ms"); lifetime > 0ms)
      offered.lifetime_max = lifetime;
  }
  if (listener.mechanisms.empty())
    return invalid("sasl.enabled.mechanisms is empty, so nobody could sign in; leave it out");
  return listener;
}

std::optional<TokenOptions> read_tokens(const OptionReader& options) {
  Secret key(options.text("delegation.token.secret.key"));
  if (key.empty()) return std::nullopt;
  return TokenOptions{
      .secret_key = std::move(key),
      .lifetime_max = options.millis("delegation.token.max.lifetime.ms"),
      .renewal_period = options.millis("delegation.token.expiry.time.ms"),
      .removal_interval =
          std::max(options.millis("delegation.token.expiry.check.interval.ms"), kBackoffMin)};
}

}  // namespace

const OfferedMechanism* SaslListener::find(std::string_view mechanism) const {
  const auto found = std::ranges::find(mechanisms, mechanism, &OfferedMechanism::name);
  return found == mechanisms.end() ? nullptr : &*found;
}

Result<SignInOptions> sign_in_options(const config::StaticValues& given,
                                      const std::vector<std::string>& listeners) {
  SignInOptions options{.tokens = read_tokens({given, {}})};
  for (const std::string& name : listeners) {
    Result<SaslListener> listener = read_listener(given, name);
    if (!listener) return with_context(listener.error(), "listener " + name);
    options.listeners.emplace(name, std::move(*listener));
  }
  return options;
}

}  // namespace weir::broker
