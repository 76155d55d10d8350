#include "app/security.h"

#include <algorithm>

namespace weir::app {

bool has_sign_in(const BrokerOptions& options) {
  return std::ranges::any_of(options.listen, [](const ListenOption& listener) {
    return listener.protocol == Protocol::sasl_plaintext || listener.protocol == Protocol::sasl_ssl;
  });
}

Security::Security(const broker::BrokerParts& parts, const BrokerOptions& options)
    : parts_(parts),
      options_(options),
      audit_(parts.log, parts.metrics),
      authorizer_(parts.engine.security(), broker::rights_options(parts.given)) {
  parts_.audit = &audit_;
  parts_.authorizer = &authorizer_;
  warn_of_unchecked_rights();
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
