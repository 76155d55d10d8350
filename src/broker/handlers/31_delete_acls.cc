// 31 DeleteAcls, versions 1-3.
//
//   v1  filters with pattern types (KIP-290)
//   v2  flexible encoding
//
// The filters are matched after a barrier, and what they find is deleted in one commit. A filter
// that would take the request beyond its limit deletes nothing.
#include <utility>

#include "broker/deadlines.h"
#include "broker/handlers/acl_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/delete_acls.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DeleteAclsRequest;
using Response = wire::DeleteAclsResponse;
using Row = Response::DeleteAclsFilterResult;

/// Adds what the filter matches to `row` and to `doomed`.
SecurityProblem match(const Broker& broker, const auth::AclFields& filter, Row& row,
                      std::vector<auth::Acl>& doomed) {
  if (const Result<void> valid = auth::check_filter(filter); !valid)
    return {KafkaError::invalid_request, valid.error().message};
  std::vector<auth::Acl> found =
      auth::find_acls(broker.engine().security().records(api::SecurityKind::acl), filter);
  if (doomed.size() + found.size() > kAclsPerRequestMax)
    return {KafkaError::invalid_request, "Delete at most " + std::to_string(kAclsPerRequestMax) +
                                             " ACLs in one request; narrow the filter."};
  for (auth::Acl& acl : found) {
    row.matching_acls.push_back({.error_message = std::nullopt,
                                 .resource_type = static_cast<std::int8_t>(acl.type),
                                 .resource_name = acl.name,
                                 .pattern_type = static_cast<std::int8_t>(acl.pattern),
                                 .principal = acl.principal,
                                 .host = acl.host,
                                 .operation = static_cast<std::int8_t>(acl.operation),
                                 .permission_type = static_cast<std::int8_t>(acl.permission)});
    doomed.push_back(std::move(acl));
  }
  return {};
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  Response response;
  response.filter_results.resize(request.filters.size());
  SecurityProblem of_all = co_await admit_to_acls(access, Operation::alter);
  std::vector<auth::Acl> doomed;
  for (std::size_t i = 0; i < request.filters.size() && !of_all; ++i) {
    Row& row = response.filter_results[i];
    match(broker, acl_filter_of(request.filters[i]), row, doomed).put_into(row, context);
    // Each filter may have to look at all ACLs.
    co_await rt::yield(broker.loop());
    if (broker.loop().now() > deadline_of(context.api_key, context.arrived))
      of_all = {KafkaError::request_timed_out, "Matching takes too long; send fewer filters."};
  }
  if (!of_all) of_all = co_await edit_acls(access, AclEdit::remove, doomed);
  for (Row& row : response.filter_results) {
    if (!of_all || row.error_code != 0) continue;
    of_all.put_into(row, context);
    row.matching_acls.clear();
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> delete_acls(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
