// 46 ListPartitionReassignments, version 0.
//
//   v0  the reassignments under way
//
// No partition is ever being reassigned, so the list is empty whatever is asked for.
#include "broker/access/access.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/list_partition_reassignments.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ListPartitionReassignmentsRequest;
using Response = wire::ListPartitionReassignmentsResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request) {
  const Access access(broker, context);
  if (access.check(Operation::describe, Resource::cluster()) != KafkaError::none)
    co_return Response{.error_code = context.code_of(KafkaError::cluster_authorization_failed),
                       .error_message = kForbiddenText};
  Response response;
  response.error_message.reset();
  co_return response;
}

}  // namespace

rt::Task<Reply> list_partition_reassignments(Broker& broker, RequestContext& context,
                                             SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
