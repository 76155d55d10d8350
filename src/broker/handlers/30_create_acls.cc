// 30 CreateAcls, versions 1-3.
//
//   v1  ACLs with pattern types (KIP-290)
//   v2  flexible encoding
//
// The valid ACLs of a request share a commit. One that exists already is no error.
#include <utility>

#include "broker/handlers/acl_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/create_acls.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::CreateAclsRequest;
using Response = wire::CreateAclsResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  Response response;
  response.results.resize(request.creations.size());
  SecurityProblem of_all = co_await admit_to_acls(access, Operation::alter);
  if (!of_all && request.creations.size() > kAclsPerRequestMax)
    of_all = {KafkaError::invalid_request,
              "Create at most " + std::to_string(kAclsPerRequestMax) + " ACLs in one request."};
  std::vector<auth::Acl> valid;
  for (std::size_t i = 0; i < request.creations.size() && !of_all; ++i) {
    const auto& asked = request.creations[i];
    Result<auth::Acl> acl =
        auth::make_acl({asked.resource_type, asked.resource_pattern_type, asked.resource_name,
                        asked.principal, asked.host, asked.operation, asked.permission_type});
    if (acl)
      valid.push_back(std::move(*acl));
    else
      SecurityProblem{KafkaError::invalid_request, acl.error().message}.put_into(
          response.results[i], context);
  }
  if (!of_all) of_all = co_await edit_acls(access, AclEdit::create, valid);
  for (auto& row : response.results)
    if (row.error_code == 0) of_all.put_into(row, context);
  co_return response;
}

}  // namespace

rt::Task<Reply> create_acls(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
