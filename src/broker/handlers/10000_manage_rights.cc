// 10000 ManageRights, version 0. Kafka does not have this API; `weir acl` uses it.
//
//   v0  whether rights are checked, and the super users of the cluster
//
// Reading needs DESCRIBE on the cluster and changing needs ALTER, as for ACLs. No change may leave
// a cluster that checks rights without a super user.
#include <set>
#include <utility>

#include "auth/acl.h"
#include "broker/access/acl_authorizer.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/serve.h"
#include "wire/manage_rights.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ManageRightsRequest;
using Response = wire::ManageRightsResponse;
using api::SecurityKind;

constexpr std::size_t kSuperUsersMax = 1'000;

std::set<std::string> super_users_of(const api::SecurityApi& security) {
  std::set<std::string> users;
  for (const auto& [key, value] : security.records(SecurityKind::rights))
    if (auth::is_principal(key)) users.insert(key);
  return users;
}

SecurityProblem check(const Broker& broker, const Request& request) {
  const api::SecurityApi& security = broker.engine().security();
  std::set<std::string> users = super_users_of(security);
  for (const auto* names : {&request.add_super_users, &request.remove_super_users})
    for (const std::string& name : *names)
      if (!auth::is_principal(name) || name.size() > api::kSecurityKeyBytesMax ||
          name == auth::kEveryPrincipal)
        return {KafkaError::invalid_request, "A super user is one principal, as in User:alice."};
  users.insert(request.add_super_users.begin(), request.add_super_users.end());
  for (const std::string& name : request.remove_super_users)
    if (users.erase(name) == 0)
      return {KafkaError::resource_not_found, name + " is no super user of the cluster."};
  if (users.size() > kSuperUsersMax)
    return {KafkaError::invalid_request, "A cluster may have " + std::to_string(kSuperUsersMax) +
                                             " super users; give the others ACLs."};
  const bool checks = request.check < 0 ? rights_are_checked(security) : request.check > 0;
  if (checks && users.empty() && rights_options(broker.given()).super_users.empty())
    return {KafkaError::policy_violation,
            "Without a super user nobody could grant rights; name one, as in `weir acl enable "
            "--super-user alice`."};
  return {};
}

rt::Task<SecurityProblem> alter(Access access, const Request& request) {
  if (SecurityProblem problem = check(access.broker(), request)) co_return problem;
  const api::SecurityApi& security = access.broker().engine().security();
  api::SecurityChange change;
  change.guards.push_back({SecurityKind::rights, security.version(SecurityKind::rights)});
  std::vector<std::string> notes;
  const auto write = [&](std::string_view key, bool present, std::string note) {
    change.writes.push_back({SecurityKind::rights, std::string(key),
                             present ? std::optional<std::string>("") : std::nullopt});
    notes.push_back(std::move(note));
  };
  for (const std::string& name : request.add_super_users)
    write(name, true, "super user added: " + name);
  for (const std::string& name : request.remove_super_users)
    write(name, false, "super user removed: " + name);
  if (request.check > 0) write(api::kRightsChecked, true, "rights are checked");
  if (request.check == 0) write(api::kRightsChecked, false, "rights are no longer checked");
  const api::Outcome outcome = co_await change_security(access, std::move(change));
  if (!outcome.ok()) co_return problem_of_change(outcome);
  for (const std::string& note : notes)
    access.note_change({Operation::alter, Resource::cluster(), note});
  co_return SecurityProblem();
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  const bool alters =
      request.check >= 0 || !request.add_super_users.empty() || !request.remove_super_users.empty();
  SecurityProblem problem =
      co_await admit_to_cluster(access, alters ? Operation::alter : Operation::describe);
  if (!problem && alters) problem = co_await alter(access, request);
  Response response;
  problem.put_into(response, context);
  if (problem) co_return response;
  const std::set<std::string> of_cluster = super_users_of(broker.engine().security());
  const auto of_broker = rights_options(broker.given()).super_users;
  response.checked = rights_are_checked(broker.engine().security());
  response.super_users.assign(of_cluster.begin(), of_cluster.end());
  response.broker_super_users.assign(of_broker.begin(), of_broker.end());
  co_return response;
}

}  // namespace

rt::Task<Reply> manage_rights(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
