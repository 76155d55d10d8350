// Security: owns what decides who a client is and what it may do, and hands it to the broker.
//
// It is made once the engine has started, lives on the engine's loop, and outlives the broker.
#pragma once

#include <functional>

#include "app/issuer_access.h"
#include "app/options.h"
#include "broker/access/acl_authorizer.h"
#include "broker/access/audit_log.h"
#include "broker/broker.h"
#include "broker/quotas/load_exchange.h"
#include "broker/quotas/quotas.h"
#include "broker/sign_in/sign_in.h"

namespace weir::app {

/// Whether clients must sign in with SASL on any listener.
bool has_sign_in(const BrokerOptions& options);
/// Errors: invalid_argument, with the remedy.
Result<broker::SignInOptions> sign_in_options(const BrokerOptions& options,
                                              const broker::config::StaticValues& given);

class Security {
 public:
  /// All that `parts` refers to outlives this object, as do `options`, which have been checked.
  Security(const broker::BrokerParts& parts, const BrokerOptions& options,
           const cli::Environment& environment);

  /// Returns the parts that were given, completed by those of security.
  const broker::BrokerParts& parts() const { return parts_; }

  /// Creates the user `admin` if that is asked for and due. It may be called again after an error.
  rt::Task<Result<void>> create_admin(MonoTime deadline);
  /// Decides whether a visitor may read the admin pages.
  rt::Task<admin::Verdict> judge(admin::Visitor visitor);
  /// Begins the work in the background. `join` ends soon after `stop`, or when the engine stops.
  /// `self` gives this broker's incarnation.
  void start(std::function<Incarnation()> self);
  void stop();
  rt::Task<void> join();

 private:
  void warn_of_unchecked_rights() const;
  void warn_of_no_way_in() const;

  broker::BrokerParts parts_;
  const BrokerOptions& options_;
  broker::Quotas quotas_;
  broker::LoadExchange load_exchange_{parts_, quotas_};
  broker::AuditLog audit_;
  broker::AclAuthorizer authorizer_;
  IssuerAccess issuer_access_;
  broker::SignIn sign_in_;
};

}  // namespace weir::app
