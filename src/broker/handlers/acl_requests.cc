#include "broker/handlers/acl_requests.h"

#include <utility>

#include "broker/access/acl_authorizer.h"

namespace weir::broker::handlers {

rt::Task<SecurityProblem> admit_to_acls(Access access, Operation operation) {
  SecurityProblem problem = co_await admit_to_cluster(access, operation);
  if (problem || rights_are_checked(access.broker().engine().security())) co_return problem;
  co_return SecurityProblem{KafkaError::security_disabled,
                            "This cluster does not check rights; `weir acl enable` turns that on."};
}

rt::Task<SecurityProblem> edit_acls(Access access, AclEdit edit, std::span<const auth::Acl> acls) {
  if (acls.empty()) co_return SecurityProblem();
  const bool creates = edit == AclEdit::create;
  api::SecurityChange change;
  change.writes.reserve(acls.size());
  for (const auth::Acl& acl : acls)
    change.writes.push_back({api::SecurityKind::acl, key_of(acl),
                             creates ? std::optional<std::string>("") : std::nullopt});
  const api::Outcome outcome = co_await change_security(access, std::move(change));
  if (!outcome.ok()) co_return problem_of_change(outcome);
  for (const auth::Acl& acl : acls)
    access.note_change({Operation::alter, Resource::cluster(),
                        (creates ? "ACL created: " : "ACL deleted: ") + to_string(acl)});
  co_return SecurityProblem();
}

}  // namespace weir::broker::handlers
