// AclAuthorizer: decides by the rights that are stored in the cluster.
//
// While the cluster does not check rights, everything is allowed. Otherwise super users may do
// everything, and others what the ACLs allow. It is used on the engine's loop, and follows the
// stored records by their versions. Tests: handlers/acls_test.cc, handlers/operations_test.cc.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "api/security.h"
#include "auth/acl_index.h"
#include "broker/access/authorizer.h"
#include "broker/config/sources.h"

namespace weir::broker {

/// Kafka's options that grant more on the broker that has them.
struct RightsOptions {
  /// `super.users` lists principals, separated by ';'.
  std::set<std::string, std::less<>> super_users;
  /// `allow.everyone.if.no.acl.found` opens the resources that no ACL names.
  bool allow_without_acl = false;
};
RightsOptions rights_options(const config::StaticValues& given);

bool rights_are_checked(const api::SecurityApi& security);

class AclAuthorizer final : public Authorizer {
 public:
  AclAuthorizer(const api::SecurityApi& security, RightsOptions options)
      : security_(security), options_(std::move(options)) {}

  bool allows(const RequestContext& context, Operation operation, Resource resource) const override;
  std::string rule(const RequestContext& context, Operation operation,
                   Resource resource) const override;

 private:
  struct Decision {
    bool allowed = false;
    /// Either an ACL decides, or the reason says what does.
    const auth::Acl* by = nullptr;
    const char* reason = "";
  };
  Decision decide(const RequestContext& context, Operation operation, Resource resource) const;

  const api::SecurityApi& security_;
  RightsOptions options_;
  mutable auth::AclIndex index_;
  mutable std::uint64_t index_version_ = 0;
};

}  // namespace weir::broker
