#include "cli/security/acl_selection.h"

#include <algorithm>
#include <cctype>
#include <utility>

#include "cli/limits.h"

namespace weir::cli {
namespace {

using auth::Operation;
using auth::Pattern;
using auth::ResourceType;

constexpr std::pair<std::string_view, ResourceType> kResourceOptions[] = {
    {"topic", ResourceType::topic},
    {"group", ResourceType::group},
    {"transactional-id", ResourceType::transactional_id},
    {"delegation-token", ResourceType::delegation_token},
    {"token-owner", ResourceType::user}};

std::unexpected<Error> wrong(std::string message) {
  return fail(ErrorCode::invalid_argument, std::move(message));
}

template <class Item, class Wanted>
bool has(const std::vector<Item>& items, const Wanted& wanted) {
  return std::ranges::find(items, wanted) != items.end();
}

template <class Item>
bool admits(const std::vector<Item>& items, const Item& item) {
  return items.empty() || has(items, item);
}

/// Kafka's tools write DescribeConfigs or DESCRIBE_CONFIGS, and we write describe-configs.
std::string letters_of(std::string_view word) {
  std::string letters;
  for (const unsigned char c : word)
    if (c != '-' && c != '_') letters.push_back(static_cast<char>(std::tolower(c)));
  return letters;
}

Result<Operation> parse_operation(std::string_view word) {
  std::string known;
  for (int number = std::to_underlying(Operation::all);
       const std::optional<Operation> each = auth::operation_of(number); ++number) {
    if (letters_of(to_string(*each)) == letters_of(word)) return *each;
    known.append(known.empty() ? "" : ", ").append(to_string(*each));
  }
  return wrong("--operation: '" + std::string(word) + "' is none of " + known);
}

Result<void> read_operations(const Settings& settings, AclSelection& selection) {
  for (const Setting& setting : settings.all("operation"))
    for (std::string_view rest = setting.text; !rest.empty();) {
      const std::string_view word = rest.substr(0, rest.find(','));
      rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      const Result<Operation> operation = parse_operation(word);
      if (!operation) return std::unexpected(operation.error());
      selection.operations.push_back(*operation);
    }
  return {};
}

void read_targets(const Settings& settings, AclSelection& selection) {
  const Pattern pattern = settings.flag("prefix") ? Pattern::prefixed : Pattern::literal;
  for (const auto& [option, type] : kResourceOptions)
    for (const Setting& name : settings.all(option))
      selection.targets.push_back({type, name.text == auth::kWildcard ? Pattern::literal : pattern,
                                   type == ResourceType::user && name.text != auth::kWildcard
                                       ? principal_of(name.text)
                                       : name.text});
  if (settings.flag("cluster"))
    selection.targets.push_back(
        {ResourceType::cluster, Pattern::literal, std::string(auth::kClusterName)});
}

bool names_operations(const AclSelection& selection) {
  return !selection.operations.empty() || selection.producer || selection.consumer;
}

/// The shortcuts stand for what they do in kafka-acls.
std::vector<Operation> operations_on(ResourceType type, const AclSelection& selection) {
  using enum Operation;
  std::vector<Operation> meant = selection.operations;
  if (selection.producer && type == ResourceType::topic)
    meant.insert(meant.end(), {write, describe, create});
  if (selection.producer && type == ResourceType::transactional_id)
    meant.insert(meant.end(), {write, describe});
  if (selection.consumer && type == ResourceType::topic)
    meant.insert(meant.end(), {read, describe});
  if (selection.consumer && type == ResourceType::group) meant.push_back(read);
  std::ranges::sort(meant);
  meant.erase(std::ranges::unique(meant).begin(), meant.end());
  return meant;
}

bool looks_like_address(std::string_view host) {
  const char* allowed = host.contains(':') ? "0123456789abcdefABCDEF:." : "0123456789.";
  return host.find_first_not_of(allowed) == std::string_view::npos;
}

Result<void> check_complete(const AclSelection& selection) {
  const auto names_one = [&](ResourceType type) {
    return std::ranges::count(selection.targets, type, &AclSelection::Target::type) != 0;
  };
  if ((selection.producer || selection.consumer) && !names_one(ResourceType::topic))
    return wrong("--producer and --consumer need --topic; '*' means all");
  if (selection.consumer && !names_one(ResourceType::group))
    return wrong(
        "--consumer needs --group; for a reader without a group, write --operation read instead");
  if (selection.targets.empty())
    return wrong("name a resource with --topic, --group, --cluster or --transactional-id");
  if (!names_operations(selection))
    return wrong("say what it is about with --producer, --consumer or --operation");
  for (const AclSelection::Target& target : selection.targets) {
    const std::string what = std::string(to_string(target.type)) + " " + target.name;
    if (operations_on(target.type, selection).empty())
      return wrong("the shortcut says nothing about the " + what + "; use --operation for it");
    if (target.name.size() > 1 && target.name.ends_with('*') && target.type == ResourceType::topic)
      return wrong("there can be no " + what + "; leave the * out and add --prefix");
  }
  for (const std::string& host : selection.hosts)
    if (host != auth::kWildcard && !looks_like_address(host))
      return wrong("--host: '" + host + "' is no IP address; names and ranges would never match");
  return {};
}

bool is_on(const auth::Acl& acl, const AclSelection::Target& target) {
  return acl.type == target.type && acl.pattern == target.pattern && acl.name == target.name;
}

bool reaches(const auth::Acl& acl, const AclSelection::Target& target) {
  if (acl.type != target.type) return false;
  if (acl.name == auth::kWildcard || target.name == auth::kWildcard) return true;
  return acl.name == target.name ||
         (acl.pattern == Pattern::prefixed && target.name.starts_with(acl.name)) ||
         (target.pattern == Pattern::prefixed && acl.name.starts_with(target.name));
}

}  // namespace

std::string principal_of(std::string_view word) {
  return (auth::is_principal(word) ? "" : "User:") + std::string(word);
}

Result<AclSelection> read_selection(const Settings& settings,
                                    const std::vector<std::string>& users) {
  AclSelection selection;
  if (has(users, "")) return wrong("the name of a user is empty");
  std::ranges::transform(users, std::back_inserter(selection.principals), principal_of);
  std::ranges::transform(settings.all("host"), std::back_inserter(selection.hosts), &Setting::text);
  read_targets(settings, selection);
  if (settings.flag("prefix") && selection.targets.empty())
    return wrong("--prefix needs a name, as in --topic shop.");
  WEIR_TRY(read_operations(settings, selection));
  selection.producer = settings.flag("producer");
  selection.consumer = settings.flag("consumer");
  selection.deny = settings.flag("deny");
  return selection;
}

Result<std::vector<auth::Acl>> acls_of(const AclSelection& selection) {
  WEIR_TRY(check_complete(selection));
  const std::vector<std::string> hosts =
      selection.hosts.empty() ? std::vector{std::string(auth::kWildcard)} : selection.hosts;
  const auto permission = selection.deny ? auth::Permission::deny : auth::Permission::allow;
  std::vector<auth::Acl> acls;
  for (const AclSelection::Target& target : selection.targets)
    for (const std::string& principal : selection.principals)
      for (const Operation operation : operations_on(target.type, selection))
        for (const std::string& host : hosts) {
          if (acls.size() == kAclsPerCommandMax)
            return wrong("that makes more than " + std::to_string(kAclsPerCommandMax) +
                         " ACLs; would --prefix do?");
          acls.push_back(
              {target.type, target.pattern, target.name, principal, host, operation, permission});
        }
  return acls;
}

bool names(const AclSelection& selection, const auth::Acl& acl) {
  const auto is_it = [&](const AclSelection::Target& target) { return is_on(acl, target); };
  return admits(selection.principals, acl.principal) && admits(selection.hosts, acl.host) &&
         (selection.targets.empty() || std::ranges::any_of(selection.targets, is_it)) &&
         (!names_operations(selection) || has(operations_on(acl.type, selection), acl.operation)) &&
         (!selection.deny || acl.permission == auth::Permission::deny);
}

bool bears_on(const auth::Acl& acl, const AclSelection& selection) {
  const auto is_reached = [&](const AclSelection::Target& target) { return reaches(acl, target); };
  return (admits(selection.principals, acl.principal) || acl.principal == auth::kEveryPrincipal) &&
         (admits(selection.hosts, acl.host) || acl.host == auth::kWildcard) &&
         (selection.targets.empty() || std::ranges::any_of(selection.targets, is_reached)) &&
         (!names_operations(selection) || acl.operation == Operation::all ||
          has(operations_on(acl.type, selection), acl.operation)) &&
         (!selection.deny || acl.permission == auth::Permission::deny);
}

}  // namespace weir::cli
