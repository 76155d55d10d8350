#include "app/security.h"

#include <algorithm>

#include "app/admin_password.h"
#include "app/tls_settings.h"
#include "broker/sign_in/first_user.h"

namespace weir::app {
namespace {

bool needs_sasl(const ListenOption& listener) {
  return listener.protocol == Protocol::sasl_plaintext || listener.protocol == Protocol::sasl_ssl;
}

}  // namespace

bool has_sign_in(const BrokerOptions& options) {
  return std::ranges::any_of(options.listen, needs_sasl);
}

Result<broker::SignInOptions> sign_in_options(const BrokerOptions& options,
                                              const broker::config::StaticValues& given) {
  std::vector<std::string> listeners;
  for (const ListenOption& listener : options.listen)
    if (needs_sasl(listener)) listeners.push_back(listener.name);
  return broker::sign_in_options(given, listeners);
}

Security::Security(const broker::BrokerParts& parts, const BrokerOptions& options,
                   const cli::Environment& environment)
    : parts_(parts),
      options_(options),
      quotas_(parts),
      audit_(parts.log, parts.metrics),
      authorizer_(parts.engine.security(), broker::rights_options(parts.given)),
      issuer_access_(sign_in_options(options, parts.given).value(), environment),
      sign_in_(parts, sign_in_options(options, parts.given).value(), issuer_access_.sources()) {
  parts_.quotas = &quotas_;
  parts_.audit = &audit_;
  parts_.authorizer = &authorizer_;
  parts_.sign_in = &sign_in_;
  warn_of_unchecked_rights();
}

rt::Task<Result<void>> Security::create_admin(MonoTime deadline) {
  if (!options_.admin_password) co_return Result<void>();
  const Result<broker::UserCreation> done =
      co_await broker::create_user({parts_.engine, parts_.workers, parts_.random},
                                   {.name = std::string(kAdminUser),
                                    .password = *options_.admin_password,
                                    .only_as_first = true},
                                   deadline);
  if (!done && !done.error().is(ErrorCode::unsupported))
    co_return with_context(done.error(), "cannot create the user admin");
  // The start goes on in an old cluster, because only a running broker can raise its level.
  if (!done)
    parts_.log.warn("admin_not_created", {{"advice", done.error().message + ", and start again"}});
  else if (*done == broker::UserCreation::skipped)
    parts_.log.info("admin_password_unused", {{"reason", "the cluster has had a user before"}});
  else
    parts_.log.info("first_user_created", {{"user", kAdminUser}, {"super_user", "yes"}});
  co_return Result<void>();
}

rt::Task<admin::Verdict> Security::judge(admin::Visitor visitor) {
  rt::Loop& loop = parts_.engine.loop();
  const Result<bool> right =
      co_await sign_in_.check_password(visitor.user, visitor.password, visitor.peer.host);
  if (!right) co_return admin::Verdict::unavailable;
  if (!*right) {
    audit_.sign_in_failed(loop.now(), {visitor.peer, kAdminListener, "Basic", visitor.user,
                                       "unknown user or wrong password"});
    co_return admin::Verdict::wrong_password;
  }
  broker::ConnectionInfo connection(loop, &loop);
  connection.principal = "User:" + visitor.user;
  connection.peer = visitor.peer;
  const broker::ApiMetrics uncounted;
  broker::RequestContext context(connection, uncounted);
  context.api_key = -1;
  context.arrived = loop.now();
  const auto needed = visitor.must_alter ? auth::Operation::alter : auth::Operation::describe;
  const auth::Resource cluster = auth::Resource::cluster();
  if (authorizer_.allows(context, needed, cluster)) co_return admin::Verdict::admitted;
  audit_.denied(context, needed, cluster,
                [&] { return authorizer_.rule(context, needed, cluster); });
  co_return admin::Verdict::no_right;
}

void Security::start(std::function<Incarnation()> self) {
  load_exchange_.start(std::move(self));
  warn_of_no_way_in();
  sign_in_.start();
}

void Security::stop() {
  sign_in_.stop();
  load_exchange_.stop();
}

rt::Task<void> Security::join() {
  co_await issuer_access_.stop(parts_.engine.loop());
  co_await sign_in_.join();
  co_await load_exchange_.join();
}

void Security::warn_of_no_way_in() const {
  std::string advice = "run `weir user create NAME --store URL`";
  if (parts_.engine.feature_level() < FeatureLevel(2))
    advice = broker::kUsersNeedLevel;
  else if (parts_.engine.security().version(api::SecurityKind::credential) == 0)
    advice += ", or start with WEIR_ADMIN_PASSWORD";
  for (const std::string& listener : sign_in_.listeners_without_way_in())
    parts_.log.warn("nobody_can_sign_in", {{"listener", listener}, {"advice", advice}});
}

/// On Kafka these options mean that rights are checked, so whoever gives them believes that.
void Security::warn_of_unchecked_rights() const {
  const bool expected = has_sign_in(options_) || parts_.given.contains("authorizer.class.name") ||
                        parts_.given.contains("super.users");
  if (expected && !broker::rights_are_checked(parts_.engine.security()))
    parts_.log.warn("rights_are_not_checked",
                    {{"advice", "every client may do everything until `weir acl enable`"}});
}

}  // namespace weir::app
