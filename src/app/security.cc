#include "app/security.h"

#include <algorithm>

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

Security::Security(const broker::BrokerParts& parts, const BrokerOptions& options)
    : parts_(parts),
      options_(options),
      audit_(parts.log, parts.metrics),
      authorizer_(parts.engine.security(), broker::rights_options(parts.given)),
      sign_in_(parts, sign_in_options(options, parts.given).value()) {
  parts_.audit = &audit_;
  parts_.authorizer = &authorizer_;
  parts_.sign_in = &sign_in_;
  warn_of_unchecked_rights();
}

void Security::start() { sign_in_.start(); }

void Security::stop() { sign_in_.stop(); }

rt::Task<void> Security::join() { co_await sign_in_.join(); }

/// On Kafka these options mean that rights are checked, so whoever gives them believes that.
void Security::warn_of_unchecked_rights() const {
  const bool expected = has_sign_in(options_) || parts_.given.contains("authorizer.class.name") ||
                        parts_.given.contains("super.users");
  if (expected && !broker::rights_are_checked(parts_.engine.security()))
    parts_.log.warn("rights_are_not_checked",
                    {{"advice", "every client may do everything until `weir acl enable`"}});
}

}  // namespace weir::app
