// 51 AlterUserScramCredentials, version 0.
//
//   v0  deletes and sets credentials; the client sends a salted password (KIP-554)
//
// Each user has one row, and may be named only once in a request, as in Kafka. The valid changes of
// a request are made together. Sessions outlast a new password, but end when their credential is
// deleted. A salted password of twice the length holds two forms of a password (auth/credential.h).
// With the last credential of a user go the delegation tokens that it owns or has asked for.
#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/limits.h"
#include "broker/serve.h"
#include "broker/sign_in/tokens.h"
#include "broker/sign_in/users.h"
#include "wire/alter_user_scram_credentials.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AlterUserScramCredentialsRequest;
using Response = wire::AlterUserScramCredentialsResponse;

/// What becomes of one user. The write counts only if there is no problem.
struct Plan {
  SecurityProblem problem;
  api::SecurityChange::Write write{};
  auth::ScramMechanism mechanism{};
};
using Plans = std::map<std::string_view, Plan>;

Plan plan_for(const api::SecurityApi& security, auth::CredentialName name,
              const Request::ScramCredentialDeletion&) {
  if (!find_credential(security, name))
    return {{KafkaError::resource_not_found,
             "Attempt to delete a user credential that does not exist"}};
  return {.write = {api::SecurityKind::credential, auth::credential_key(name), std::nullopt},
          .mechanism = name.mechanism};
}

Plan plan_for(const api::SecurityApi& security, auth::CredentialName name,
              const Request::ScramCredentialUpsertion& upsertion) {
  Result<auth::Credential> credential = auth::credential_of_salted(
      {.mechanism = name.mechanism,
       .salt = std::string(as_text(upsertion.salt.view())),
       .iterations = static_cast<std::uint32_t>(std::max(upsertion.iterations, 0))},
      Secret(std::string(as_text(upsertion.salted_password.view()))));
  if (!credential) return {{KafkaError::unacceptable_credential, credential.error().message}};
  return {.write = write_of(security, name.user, std::move(*credential)),
          .mechanism = name.mechanism};
}

template <class Item>
void add_plans(Plans& plans, const api::SecurityApi& security, const std::vector<Item>& items) {
  for (const Item& item : items) {
    const auto [at, is_first] = plans.try_emplace(item.name);
    Plan& plan = at->second;
    const std::optional<auth::ScramMechanism> mechanism = auth::scram_mechanism_of(item.mechanism);
    if (const Result<void> named = auth::check_user_name(item.name); !named)
      plan.problem = {KafkaError::unacceptable_credential, named.error().message};
    else if (!is_first)
      plan.problem = {KafkaError::duplicate_resource,
                      "A user credential cannot be altered twice in the same request"};
    else if (!mechanism)
      plan.problem = {KafkaError::unsupported_sasl_mechanism, "Unknown SCRAM mechanism"};
    else
      plan = plan_for(security, {item.name, *mechanism}, item);
  }
}

/// Returns the principals of the users who lose their last credential.
std::set<std::string, std::less<>> leavers(const api::SecurityApi& security, const Plans& plans) {
  std::set<std::string, std::less<>> principals;
  for (const auto& [user, plan] : plans) {
    const auto remains = [&](auth::ScramMechanism mechanism) {
      return mechanism != plan.mechanism && find_credential(security, {user, mechanism});
    };
    if (!plan.problem && !plan.write.value && std::ranges::none_of(auth::kScramMechanisms, remains))
      principals.insert(principal_of(user));
  }
  return principals;
}

api::SecurityChange change_of(const api::SecurityApi& security, const Plans& plans) {
  api::SecurityChange change;
  if (const auto gone = leavers(security, plans); !gone.empty())
    change = removal_of_tokens(security, [&](const auth::DelegationToken& token) {
      return gone.contains(token.owner) || gone.contains(token.requester);
    });
  for (const auto& [user, plan] : plans)
    if (!plan.problem) change.writes.push_back(plan.write);
  return change;
}

rt::Task<SecurityProblem> carry_out(Access access, const Plans& plans) {
  for (int tries = 1;; ++tries) {
    api::SecurityChange change = change_of(access.broker().engine().security(), plans);
    if (change.writes.empty()) co_return SecurityProblem();
    const api::Outcome outcome = co_await change_security(access, std::move(change));
    if (outcome.refusal != api::Refusal::guard_mismatch || tries == kGuardTriesMax)
      co_return problem_of_change(outcome);
  }
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  const SecurityProblem refused = co_await admit_to_cluster(access, Operation::alter);
  Plans plans;
  if (refused) {
    for (const auto& deletion : request.deletions) plans[deletion.name].problem = refused;
    for (const auto& upsertion : request.upsertions) plans[upsertion.name].problem = refused;
  } else {
    add_plans(plans, broker.engine().security(), request.deletions);
    add_plans(plans, broker.engine().security(), request.upsertions);
  }
  const SecurityProblem unmade = co_await carry_out(access, plans);

  Response response;
  for (const auto& [user, plan] : plans) {
    auto& row = response.results.emplace_back();
    row.user = user;
    (plan.problem ? plan.problem : unmade).put_into(row, context);
    if (plan.problem || unmade) continue;
    const std::string what =
        std::string(to_string(plan.mechanism)) + (plan.write.value ? " set" : " deleted");
    access.note_change({.operation = Operation::alter,
                        .resource = Resource::user(principal_of(user)),
                        .what = what,
                        .on_cluster = true});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> alter_user_scram_credentials(Broker& broker, RequestContext& context,
                                             SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
