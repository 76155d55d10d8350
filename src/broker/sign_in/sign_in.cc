#include "broker/sign_in/sign_in.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "broker/sign_in/limits.h"
#include "broker/sign_in/random_bytes.h"
#include "broker/sign_in/tokens.h"
#include "broker/sign_in/users.h"
#include "crypto/base64.h"

namespace weir::broker {
namespace {

using api::SecurityKind;

constexpr std::size_t kNonceBytes = 16;
/// A person waits for an admin page, which is worth more than the last change of a password.
constexpr Duration kPageBarrierMax = 1s;

Error store_is_away() { return {ErrorCode::timed_out, "the store did not answer in time"}; }

}  // namespace

SignIn::SignIn(const BrokerParts& parts, SignInOptions options, KeySources key_sources)
    : engine_(parts.engine),
      workers_(parts.workers),
      random_(parts.random),
      options_(std::move(options)),
      successes_(parts.metrics.counter("weir_sign_ins_total", "Sign-ins that succeeded")),
      accounts_(engine_.security(),
                {.own_decoy_key = Secret(random_bytes(random_, auth::kDecoyKeyBytes)),
                 .token_key = options_.tokens ? options_.tokens->secret_key : Secret()}),
      barrier_(engine_),
      turns_(engine_.loop()),
      passwords_(parts, turns_),
      stopped_(engine_.loop()),
      tasks_(engine_.loop()) {
  for (const auto& [name, listener] : options_.listeners)
    if (listener.oauth) bearers_.try_emplace(name, parts, key_sources, *listener.oauth, turns_);
}

void SignIn::start() {
  tasks_.spawn(watch_grants());
  if (!options_.listeners.empty()) tasks_.spawn(provide_decoy_key());
  if (options_.tokens) tasks_.spawn(remove_expired_tokens());
  for (auto& [name, bearers] : bearers_) tasks_.spawn(bearers.issuer().run());
}

void SignIn::stop() {
  stopping_ = true;
  stopped_.notify_all();
  for (auto& [name, bearers] : bearers_) bearers.issuer().stop();
}

const SaslListener* SignIn::listener(std::string_view name) const {
  const auto found = options_.listeners.find(name);
  return found == options_.listeners.end() ? nullptr : &found->second;
}

std::vector<std::string> SignIn::listeners_without_way_in() const {
  std::set<std::string_view> usable = {kOAuthBearer};
  for (const auto& [key, value] : engine_.security().records(SecurityKind::credential))
    if (const auto name = auth::parse_credential_key(key))
      usable.insert({kPlain, to_string(name->mechanism)});
  const auto is_usable = [&](const OfferedMechanism& each) { return usable.contains(each.name); };
  std::vector<std::string> closed;
  for (const auto& [name, listener] : options_.listeners)
    if (std::ranges::none_of(listener.mechanisms, is_usable)) closed.push_back(name);
  return closed;
}

rt::Task<Result<bool>> SignIn::check_password(std::string user, Secret password,
                                              std::string address) {
  co_await barrier_.catch_up(engine_.loop().now() + kPageBarrierMax);
  const Result<Identity> identity =
      co_await check_login({std::move(user), std::move(password)}, std::move(address));
  if (identity || identity.error().is(ErrorCode::invalid_argument)) co_return identity.has_value();
  co_return std::unexpected(identity.error());
}

rt::Task<Result<SignIn::Attempt>> SignIn::begin_attempt() {
  const MonoTime began = engine_.loop().now();
  if (!co_await barrier_.catch_up(began + kSignInWaitMax))
    co_return std::unexpected(store_is_away());
  co_return Attempt{.began = began, .accounts_version = accounts_.version()};
}

std::string SignIn::new_nonce() { return to_hex(as_bytes(random_bytes(random_, kNonceBytes))); }

rt::Task<Result<Identity>> SignIn::check_login(auth::Login login, std::string address) {
  std::vector<Account> known = {accounts_.of_user({login.user, auth::ScramMechanism::sha256}),
                                accounts_.of_user({login.user, auth::ScramMechanism::sha512})};
  // A success need not hash for a decoy. A failure does, and so takes as long for any name.
  if (!known[0].identity && known[1].identity) std::swap(known[0], known[1]);
  const Result<PasswordChecker::Match> match =
      co_await passwords_.check({.credentials = {known[0].credential, known[1].credential},
                                 .password = std::move(login.password),
                                 .address = std::move(address),
                                 .deadline = engine_.loop().now() + kSignInWaitMax});
  if (!match) co_return std::unexpected(match.error());
  if (*match && known[**match].identity) co_return std::move(*known[**match].identity);
  co_return fail(ErrorCode::invalid_argument,
                 known[0].identity ? "wrong password" : "unknown user");
}

rt::Task<Error> SignIn::confirm(Error refusal, Attempt attempt) {
  const MonoTime deadline = engine_.loop().now() + kSignInWaitMax;
  if (!co_await barrier_.prove({.since = attempt.began, .deadline = deadline}))
    co_return store_is_away();
  if (accounts_.version() == attempt.accounts_version) co_return refusal;
  co_return Error{ErrorCode::precondition, refusal.message + ", but users changed meanwhile"};
}

rt::Task<Result<SignIn::TokenSecrets>> SignIn::new_token(std::string address) {
  if (!co_await turns_.take(std::move(address), engine_.loop().now() + kSignInWaitMax))
    co_return fail(ErrorCode::unavailable, "too many passwords are waiting to be hashed");
  TokenSecrets token;
  // Command lines would take an id that begins with a dash for an option.
  while (token.id.empty() || token.id.starts_with('-'))
    token.id = crypto::base64_encode(random_.id128<Uuid>().view(), crypto::Base64::url_safe);
  token.hmac = auth::token_hmac(options_.tokens->secret_key, token.id);
  token.credentials = co_await new_credentials(
      {engine_, workers_, random_}, Secret(crypto::base64_encode(as_bytes(token.hmac.reveal()))));
  turns_.give_back();
  co_return token;
}

/// Returns false if the broker stops.
rt::Task<bool> SignIn::pause(Duration time) {
  if (!stopping_) co_await stopped_.wait_until(engine_.loop().now() + time);
  co_return !stopping_;
}

rt::Task<void> SignIn::watch_grants() {
  while (co_await pause(kGrantCheckInterval)) accounts_.withdraw_lost_grants();
}

/// A cluster below feature level 2 has no users yet, and may get them later.
rt::Task<void> SignIn::provide_decoy_key() {
  api::SecurityApi& security = engine_.security();
  while (!security.records(SecurityKind::secret).contains(auth::kDecoyKeyName)) {
    if (engine_.feature_level() >= FeatureLevel(2)) {
      const api::Outcome outcome = co_await security.change(
          {.writes = {{SecurityKind::secret, std::string(auth::kDecoyKeyName),
                       random_bytes(random_, auth::kDecoyKeyBytes)}},
           .guards = {{SecurityKind::secret, security.version(SecurityKind::secret)}}},
          engine_.loop().now() + kChoreMax);
      if (outcome.ok()) co_return;
    }
    if (!co_await pause(kChoreMax)) co_return;
  }
}

/// Every broker does this, from its start on. A removal that loses a race is made the next time.
rt::Task<void> SignIn::remove_expired_tokens() {
  do {
    const std::int64_t now = engine_.loop().wall_now().value;
    api::SecurityChange removal = removal_of_tokens(
        engine_.security(), [now](const auto& token) { return token.expires_ms < now; });
    if (!removal.writes.empty())
      co_await engine_.security().change(std::move(removal), engine_.loop().now() + kChoreMax);
  } while (co_await pause(options_.tokens->removal_interval));
}

}  // namespace weir::broker
