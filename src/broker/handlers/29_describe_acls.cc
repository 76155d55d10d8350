// 29 DescribeAcls, versions 1-3.
//
//   v1  a filter, with pattern types (KIP-290)
//   v2  flexible encoding
//
// The answer follows a barrier. It is SECURITY_DISABLED while the cluster does not check rights.
#include <utility>

#include "broker/handlers/acl_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/describe_acls.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeAclsRequest;
using Response = wire::DescribeAclsResponse;

/// A row takes this much memory besides its texts.
constexpr std::size_t kRowBytes = 256;

/// The ACLs of one resource come one after the other.
void add(auth::Acl acl, Response& response) {
  const auto type = static_cast<std::int8_t>(acl.type);
  const auto pattern = static_cast<std::int8_t>(acl.pattern);
  auto& resources = response.resources;
  if (resources.empty() || resources.back().resource_type != type ||
      resources.back().pattern_type != pattern || resources.back().resource_name != acl.name)
    resources.push_back({type, std::move(acl.name), pattern, {}});
  resources.back().acls.push_back({std::move(acl.principal), std::move(acl.host),
                                   static_cast<std::int8_t>(acl.operation),
                                   static_cast<std::int8_t>(acl.permission)});
}

rt::Task<SecurityProblem> describe(Access access, const Request& request, AnswerRoom& room,
                                   Response& response) {
  if (SecurityProblem problem = co_await admit_to_acls(access, Operation::describe))
    co_return problem;
  const auth::AclFields filter = acl_filter_of(request);
  if (const Result<void> valid = auth::check_filter(filter); !valid)
    co_return SecurityProblem{KafkaError::invalid_request, valid.error().message};
  std::vector<auth::Acl> found =
      auth::find_acls(access.broker().engine().security().records(api::SecurityKind::acl), filter);
  std::size_t bytes = 0;
  for (const auth::Acl& acl : found)
    bytes += kRowBytes + acl.name.size() + acl.principal.size() + acl.host.size();
  if (!co_await room.take(bytes))
    co_return SecurityProblem{KafkaError::request_timed_out, room.refusal("ACLs")};
  for (auth::Acl& acl : found) add(std::move(acl), response);
  co_return SecurityProblem();
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  Response response;
  const SecurityProblem problem =
      co_await describe(Access(broker, context), request, room, response);
  problem.put_into(response, context);
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_acls(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
