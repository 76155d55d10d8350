#include "broker/handlers/security_requests.h"

#include <utility>

#include "broker/deadlines.h"
#include "broker/refusal_text.h"

namespace weir::broker::handlers {

rt::Task<SecurityProblem> admit_to_cluster(Access access, Operation operation) {
  if (const Result<void> proved = co_await access.barrier(); !proved)
    co_return problem_of_change({.failure = proved.error()});
  const KafkaError denied = access.check(operation, Resource::cluster());
  if (denied != KafkaError::none) co_return SecurityProblem{denied, kForbiddenText};
  co_return SecurityProblem();
}

SecurityProblem problem_of_change(const api::Outcome& outcome) {
  if (outcome.failure)
    return {to_kafka(ApiClass::admin, outcome.failure->code), outcome.failure->message};
  switch (outcome.refusal) {
    case api::Refusal::none: return {};
    case api::Refusal::unsupported_level:
      return {KafkaError::unsupported_version,
              "Users, rights and quotas need feature level 2. Upgrade all brokers, then run `weir "
              "feature raise 2`."};
    case api::Refusal::limit_reached:
      return {KafkaError::policy_violation,
              "Users, ACLs, quotas and tokens together have reached their limit of " +
                  std::to_string(api::kSecurityBytesMax >> 20) + " MiB; delete some."};
    case api::Refusal::guard_mismatch:
      return {KafkaError::request_timed_out, "Somebody else made a change meanwhile; try again."};
    default: return {to_kafka(ApiClass::admin, outcome.refusal), refusal_text(outcome.refusal)};
  }
}

rt::Task<api::Outcome> change_security(Access access, api::SecurityChange change) {
  const RequestContext& context = access.context();
  return access.broker().engine().security().change(std::move(change),
                                                    deadline_of(context.api_key, context.arrived));
}

}  // namespace weir::broker::handlers
