// 51 AlterUserScramCredentials, version 0.
//
//   v0  deletes and sets credentials; the client sends a salted password (KIP-554)
//
// Each user has one row, and may be named only once in a request, as in Kafka. The valid changes of
// a request are made together. Sessions outlast a new password, but end when their credential is
// deleted. A salted password of twice the length holds two forms of a password (auth/credential.h).
#include <algorithm>
#include <map>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/serve.h"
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

api::SecurityChange change_of(const Plans& plans) {
  api::SecurityChange change;
  for (const auto& [user, plan] : plans)
    if (!plan.problem) change.writes.push_back(plan.write);
  return change;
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
  SecurityProblem unmade;
  if (api::SecurityChange change = change_of(plans); !change.writes.empty())
    unmade = problem_of_change(co_await change_security(access, std::move(change)));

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
