#include "auth/acl.h"

#include <utility>

#include "auth/fields.h"
#include "base/units.h"

namespace weir::auth {
namespace {

constexpr int kAny = 1;
constexpr int kMatch = 2;

bool is_pattern(int number) {
  return number == std::to_underlying(Pattern::literal) ||
         number == std::to_underlying(Pattern::prefixed);
}

bool is_permission(int number) {
  return number == std::to_underlying(Permission::deny) ||
         number == std::to_underlying(Permission::allow);
}

std::unexpected<Error> invalid(std::string message) {
  return fail(ErrorCode::invalid_argument, std::move(message));
}

template <class Enum>
bool fits(int wanted, Enum value) {
  return wanted == kAny || wanted == std::to_underlying(value);
}

template <class Enum>
std::string number(Enum value) {
  return std::to_string(std::to_underlying(value));
}

int small_number(std::string_view text) {
  const std::int64_t value = parse_integer(text).value_or(0);
  return std::in_range<int>(value) ? static_cast<int>(value) : 0;
}

bool name_matches(const AclFields& filter, const Acl& acl) {
  if (filter.pattern != kMatch)
    return fits(filter.pattern, acl.pattern) && filter.name.value_or(acl.name) == acl.name;
  if (!filter.name) return true;
  if (acl.pattern == Pattern::prefixed) return filter.name->starts_with(acl.name);
  return acl.name == *filter.name || acl.name == kWildcard;
}

bool matches(const AclFields& filter, const Acl& acl) {
  return fits(filter.type, acl.type) && fits(filter.operation, acl.operation) &&
         fits(filter.permission, acl.permission) && name_matches(filter, acl) &&
         filter.principal.value_or(acl.principal) == acl.principal &&
         filter.host.value_or(acl.host) == acl.host;
}

}  // namespace

bool is_principal(std::string_view text) { return text.contains(':') && !text.starts_with(':'); }

Result<Acl> make_acl(const AclFields& fields) {
  const std::optional<ResourceType> type = resource_type_of(fields.type);
  const std::optional<Operation> operation = operation_of(fields.operation);
  if (!type || !operation || !is_pattern(fields.pattern) || !is_permission(fields.permission))
    return invalid(
        "An ACL needs one resource type, pattern type, operation and permission; ANY, MATCH and "
        "UNKNOWN are for filters.");
  Acl acl{.type = *type,
          .pattern = static_cast<Pattern>(fields.pattern),
          .name = std::string(fields.name.value_or("")),
          .principal = std::string(fields.principal.value_or("")),
          .host = std::string(fields.host.value_or("")),
          .operation = *operation,
          .permission = static_cast<Permission>(fields.permission)};
  if (acl.name.size() + acl.principal.size() + acl.host.size() > kAclTextBytesMax)
    return invalid("Name, principal and host of an ACL may have " +
                   std::to_string(kAclTextBytesMax) + " bytes together.");
  if (acl.name.empty()) return invalid("The name of the resource is empty; * means all.");
  if (acl.type == ResourceType::cluster && acl.name != kClusterName)
    return invalid("The only valid name for the cluster is kafka-cluster.");
  if (!is_principal(acl.principal))
    return invalid("A principal has the form TYPE:NAME, as in User:alice.");
  return acl;
}

Result<void> check_filter(const AclFields& filter) {
  const bool known =
      (filter.type == kAny || resource_type_of(filter.type)) &&
      (filter.pattern == kAny || filter.pattern == kMatch || is_pattern(filter.pattern)) &&
      (filter.operation == kAny || operation_of(filter.operation)) &&
      (filter.permission == kAny || is_permission(filter.permission));
  if (known) return {};
  return invalid("The filter has an unknown resource type, pattern type, operation or permission.");
}

std::vector<Acl> find_acls(const AclRecords& records, const AclFields& filter) {
  std::vector<Acl> found;
  if (filter.name && filter.name->size() > kFieldBytesMax) return found;
  // The ACLs of one resource are found without a look at the others.
  const bool one_resource = filter.type != kAny && is_pattern(filter.pattern) && filter.name;
  const std::string prefix =
      one_resource
          ? join_fields({std::to_string(filter.type), std::to_string(filter.pattern), *filter.name})
          : "";
  for (auto at = records.lower_bound(prefix); at != records.end() && at->first.starts_with(prefix);
       ++at)
    if (std::optional<Acl> acl = acl_of_key(at->first); acl && matches(filter, *acl))
      found.push_back(std::move(*acl));
  return found;
}

std::string key_of(const Acl& acl) {
  return join_fields({number(acl.type), number(acl.pattern), acl.name, acl.principal, acl.host,
                      number(acl.operation), number(acl.permission)});
}

std::optional<Acl> acl_of_key(std::string_view key) {
  const auto fields = fields_of<7>(key);
  if (!fields) return std::nullopt;
  const auto& [type, pattern, name, principal, host, operation, permission] = *fields;
  Result<Acl> acl = make_acl({small_number(type), small_number(pattern), name, principal, host,
                              small_number(operation), small_number(permission)});
  if (!acl) return std::nullopt;
  return std::move(*acl);
}

std::string to_string(const Acl& acl) {
  std::string text = acl.permission == Permission::allow ? "allow " : "deny ";
  text.append(acl.principal).append(" from ").append(acl.host).append(" to ");
  text.append(to_string(acl.operation)).append(" ").append(to_string(acl.type)).append(" ");
  return text.append(acl.name).append(acl.pattern == Pattern::prefixed ? "*" : "");
}

}  // namespace weir::auth
