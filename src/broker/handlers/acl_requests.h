// What DescribeAcls, CreateAcls and DeleteAcls share.
#pragma once

#include <span>
#include <vector>

#include "auth/acl.h"
#include "broker/handlers/security_requests.h"

namespace weir::broker::handlers {

/// One request may create or delete this many ACLs, as in Kafka.
inline constexpr std::size_t kAclsPerRequestMax = 10'000;

/// Like `admit_to_cluster`, but SECURITY_DISABLED while the cluster does not check rights.
rt::Task<SecurityProblem> admit_to_acls(Access access, Operation operation);

/// Reads the filter of DescribeAcls or DeleteAcls. The result borrows from it.
template <class Filter>
auth::AclFields acl_filter_of(const Filter& filter) {
  return {.type = filter.resource_type_filter,
          .pattern = filter.pattern_type_filter,
          .name = filter.resource_name_filter,
          .principal = filter.principal_filter,
          .host = filter.host_filter,
          .operation = filter.operation,
          .permission = filter.permission_type};
}

/// Creates or deletes ACLs, all or none, and notes each in the audit log.
enum class AclEdit : unsigned char { create, remove };
rt::Task<SecurityProblem> edit_acls(Access access, AclEdit edit, std::span<const auth::Acl> acls);

}  // namespace weir::broker::handlers
