// Security: owns what decides who a client is and what it may do, and hands it to the broker.
//
// It is made once the engine has started, lives on the engine's loop, and outlives the broker.
#pragma once

#include "app/options.h"
#include "broker/access/acl_authorizer.h"
#include "broker/access/audit_log.h"
#include "broker/broker.h"

namespace weir::app {

/// Whether clients must sign in with SASL on any listener.
bool has_sign_in(const BrokerOptions& options);

class Security {
 public:
  /// All that `parts` refers to outlives this object, as do `options`.
  Security(const broker::BrokerParts& parts, const BrokerOptions& options);

  /// Returns the parts that were given, completed by those of security.
  const broker::BrokerParts& parts() const { return parts_; }

 private:
  void warn_of_unchecked_rights() const;

  broker::BrokerParts parts_;
  const BrokerOptions& options_;
  broker::AuditLog audit_;
  broker::AclAuthorizer authorizer_;
};

}  // namespace weir::app
