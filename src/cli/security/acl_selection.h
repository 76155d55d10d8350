// AclSelection: the ACLs that the words of `weir acl create`, `list` or `delete` mean.
//
// An empty list is a part that was left out. Errors: invalid_argument, with what to write instead.
// Tests: acl_selection_test.cc.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "auth/acl.h"
#include "cli/settings.h"

namespace weir::cli {

struct AclSelection {
  struct Target {
    auth::ResourceType type;
    auth::Pattern pattern;
    std::string name;
  };
  std::vector<std::string> principals;
  std::vector<Target> targets;
  std::vector<auth::Operation> operations;
  std::vector<std::string> hosts;
  bool producer = false;
  bool consumer = false;
  bool deny = false;
};

/// A bare name means "User:NAME".
std::string principal_of(std::string_view word);

Result<AclSelection> read_selection(const Settings& settings,
                                    const std::vector<std::string>& users);

/// Returns the ACLs to create. Users, resources and operations must all be named.
Result<std::vector<auth::Acl>> acls_of(const AclSelection& selection);

/// Whether the selection names this ACL, letter by letter.
bool names(const AclSelection& selection, const auth::Acl& acl);
/// Whether the ACL has an effect on what the selection names, be it by a wildcard or a prefix.
bool bears_on(const auth::Acl& acl, const AclSelection& selection);

}  // namespace weir::cli
