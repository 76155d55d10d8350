// Acl: one rule that allows or denies an operation, as Kafka has it (KIP-140, KIP-290), and the
// filters by which such rules are listed and deleted.
//
// Tests: acl_test.cc, records_golden_test.cc.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/resource.h"
#include "base/result.h"

namespace weir::auth {

/// As a literal name this stands for every resource, and as a host for every address.
inline constexpr std::string_view kWildcard = "*";
inline constexpr std::string_view kEveryPrincipal = "User:*";
/// Bounds name, principal and host together.
inline constexpr std::size_t kAclTextBytesMax = 2'000;

enum class Pattern : std::uint8_t { literal = 3, prefixed = 4 };
enum class Permission : std::uint8_t { deny = 2, allow = 3 };

struct Acl {
  ResourceType type = ResourceType::topic;
  Pattern pattern = Pattern::literal;
  std::string name;
  std::string principal;
  std::string host;
  Operation operation = Operation::all;
  Permission permission = Permission::deny;

  friend bool operator==(const Acl&, const Acl&) = default;
};

/// An ACL or a filter as a client sends it, with any numbers. In a filter 1 and absent texts match
/// everything, and the pattern 2 matches all ACLs that bear on a resource of that name.
struct AclFields {
  int type = 1;
  int pattern = 1;
  std::optional<std::string_view> name;
  std::optional<std::string_view> principal;
  std::optional<std::string_view> host;
  int operation = 1;
  int permission = 1;
};

/// Errors: invalid_argument, with a sentence for the client.
Result<Acl> make_acl(const AclFields& fields);
Result<void> check_filter(const AclFields& filter);

/// The stored records of the kind `acl`.
using AclRecords = std::map<std::string, std::string, std::less<>>;
/// Lists the ACLs that a valid filter matches, those of one resource side by side.
std::vector<Acl> find_acls(const AclRecords& records, const AclFields& filter);

/// Whether the text has the form TYPE:NAME.
bool is_principal(std::string_view text);

/// An ACL is stored as a key with an empty value (docs/formats/security.md).
std::string key_of(const Acl& acl);
std::optional<Acl> acl_of_key(std::string_view key);

/// Gives a line such as "allow User:bob from * to read topic orders*".
std::string to_string(const Acl& acl);

}  // namespace weir::auth
