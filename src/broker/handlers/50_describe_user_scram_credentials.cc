// 50 DescribeUserScramCredentials, version 0.
//
//   v0  the mechanisms and iterations of the named users, or of all if none is named (KIP-554)
//
// Salts and keys are never shown. Each user has one row, in the order of the names. An unknown user
// is RESOURCE_NOT_FOUND, and one that is named twice is DUPLICATE_RESOURCE.
#include <map>
#include <utility>

#include "base/narrow.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/serve.h"
#include "broker/sign_in/users.h"
#include "wire/describe_user_scram_credentials.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeUserScramCredentialsRequest;
using Response = wire::DescribeUserScramCredentialsResponse;
using Row = Response::DescribeUserScramCredentialsResult;

/// Returns the users that the request means, and how often it names each.
std::map<std::string_view, int> users_meant(const api::SecurityApi& security,
                                            const Request& request) {
  std::map<std::string_view, int> users;
  if (request.users)
    for (const Request::UserName& user : *request.users) ++users[user.name];
  if (!users.empty()) return users;
  for (const auto& [key, value] : security.records(api::SecurityKind::credential))
    if (const auto name = auth::parse_credential_key(key)) users[name->user] = 1;
  return users;
}

SecurityProblem describe_user(const api::SecurityApi& security, Row& row) {
  for (const auth::ScramMechanism mechanism : auth::kScramMechanisms)
    if (const auto credential = find_credential(security, {row.user, mechanism}))
      row.credential_infos.push_back(
          {.mechanism = narrow<std::int8_t>(std::to_underlying(mechanism)),
           .iterations = narrow<std::int32_t>(credential->salting.iterations)});
  if (!row.credential_infos.empty()) return {};
  return {KafkaError::resource_not_found,
          "Attempt to describe a user credential that does not exist: " + row.user};
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const SecurityProblem refused =
      co_await admit_to_cluster(Access(broker, context), Operation::describe);
  refused.put_into(response, context);
  if (refused) co_return response;
  const api::SecurityApi& security = broker.engine().security();
  for (const auto& [user, times] : users_meant(security, request)) {
    Row& row = response.results.emplace_back();
    row.user = user;
    const SecurityProblem problem =
        times == 1 ? describe_user(security, row)
                   : SecurityProblem{KafkaError::duplicate_resource,
                                     "Cannot describe SCRAM credentials for the same user twice in "
                                     "a single request: " +
                                         row.user};
    problem.put_into(row, context);
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_user_scram_credentials(Broker& broker, RequestContext& context,
                                                SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
