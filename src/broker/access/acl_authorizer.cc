#include "broker/access/acl_authorizer.h"

#include <algorithm>
#include <utility>

namespace weir::broker {

using api::SecurityKind;

RightsOptions rights_options(const config::StaticValues& given) {
  RightsOptions options;
  if (const auto at = given.find("allow.everyone.if.no.acl.found"); at != given.end())
    options.allow_without_acl = config::parse_boolean(at->second).value_or(false);
  const auto listed = given.find("super.users");
  std::string_view rest = listed == given.end() ? std::string_view() : listed->second;
  while (!rest.empty()) {
    const std::string_view item = rest.substr(0, rest.find(';'));
    rest.remove_prefix(std::min(rest.size(), item.size() + 1));
    if (const std::size_t first = item.find_first_not_of(' '); first != std::string_view::npos)
      options.super_users.emplace(item.substr(first, item.find_last_not_of(' ') + 1 - first));
  }
  return options;
}

bool rights_are_checked(const api::SecurityApi& security) {
  return security.records(SecurityKind::rights).contains(api::kRightsChecked);
}

AclAuthorizer::Decision AclAuthorizer::decide(const RequestContext& context, Operation operation,
                                              Resource resource) const {
  const api::SecurityRecords& rights = security_.records(SecurityKind::rights);
  if (!rights.contains(api::kRightsChecked))
    return {.allowed = true, .reason = "rights are not checked"};
  const std::string& principal = context.connection.principal;
  if (rights.contains(principal) || options_.super_users.contains(principal))
    return {.allowed = true, .reason = "super user"};
  if (const std::uint64_t version = security_.version(SecurityKind::acl);
      std::exchange(index_version_, version) != version)
    index_.update(security_.records(SecurityKind::acl));
  const auth::Answer answer =
      index_.decide({principal, context.connection.peer.host, operation, resource});
  if (answer.by != nullptr) return {.allowed = answer.allowed(), .by = answer.by};
  if (!answer.resource_has_acls && options_.allow_without_acl)
    return {.allowed = true, .reason = "allow.everyone.if.no.acl.found"};
  return {.reason = "no ACL allows it"};
}

bool AclAuthorizer::allows(const RequestContext& context, Operation operation,
                           Resource resource) const {
  return decide(context, operation, resource).allowed;
}

std::string AclAuthorizer::rule(const RequestContext& context, Operation operation,
                                Resource resource) const {
  const Decision decision = decide(context, operation, resource);
  return decision.by != nullptr ? to_string(*decision.by) : decision.reason;
}

}  // namespace weir::broker
