// ACLs over Kafka's APIs (KIP-140), and whether a cluster of weir checks them.
//
// All calls retry passing faults until the deadline, and all changes may be repeated without harm.
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "auth/acl.h"
#include "client/cluster.h"

namespace weir::client {

/// Lists all ACLs, except those with a type or an operation that Kafka does not have.
rt::Task<Result<std::vector<auth::Acl>>> describe_acls(Cluster& cluster, MonoTime deadline);
/// After an error of these two, some of the ACLs may have been changed.
rt::Task<Result<void>> create_acls(Cluster& cluster, std::vector<auth::Acl> acls,
                                   MonoTime deadline);
rt::Task<Result<void>> delete_acls(Cluster& cluster, std::vector<auth::Acl> acls,
                                   MonoTime deadline);

/// An empty change only asks. Super users are principals, as in "User:alice".
struct RightsChange {
  std::optional<bool> check = {};
  std::vector<std::string> add_super_users = {};
  std::vector<std::string> remove_super_users = {};
};

struct Rights {
  bool checked = false;
  std::vector<std::string> super_users;
  /// These come from the option `super.users` of the broker that answered.
  std::vector<std::string> broker_super_users;
};

/// Returns what holds after the change. Errors: unsupported (the cluster is not one of weir).
rt::Task<Result<Rights>> manage_rights(Cluster& cluster, RightsChange change, MonoTime deadline);

}  // namespace weir::client
