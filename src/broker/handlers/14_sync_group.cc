// 14 SyncGroup, versions 0-5.
//
//   v0  the leader brings all assignments, and each member waits for its own
//   v3  static members
//   v4  flexible encoding
//   v5  protocol type and name, which must be the group's (INCONSISTENT_GROUP_PROTOCOL)
//
// While a rebalance is prepared the answer is REBALANCE_IN_PROGRESS, also for a parked request.
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/sync_group.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::SyncGroupRequest;
using Response = wire::SyncGroupResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const KafkaError refused =
      check_group(Access(broker, context), Operation::read, request.group_id);
  if (refused != KafkaError::none) {
    response.error_code = context.code_of(refused);
    co_return response;
  }
  if (context.version >= 5 && (!request.protocol_type || !request.protocol_name)) {
    response.error_code = context.code_of(KafkaError::inconsistent_group_protocol);
    co_return response;
  }
  api::SyncRequest sync;
  sync.from = {std::move(request.group_id), std::move(request.member_id),
               std::move(request.group_instance_id), request.generation_id};
  sync.protocol_type = std::move(request.protocol_type);
  sync.protocol_name = std::move(request.protocol_name);
  for (Request::SyncGroupRequestAssignment& one : request.assignments)
    sync.assignments.emplace_back(std::move(one.member_id), std::move(one.assignment));
  api::SyncAnswer answer = co_await broker.engine().groups().sync(
      std::move(sync), deadline_of(context.api_key, context.arrived),
      &context.connection.cancelled);
  if (!answer.ok()) {
    log_if_too_large(broker, context, answer);
    response.error_code = context.code_of(error_of(context, answer));
    co_return response;
  }
  response.protocol_type = std::move(answer.protocol_type);
  response.protocol_name = std::move(answer.protocol_name);
  response.assignment = std::move(answer.assignment);
  co_return response;
}

}  // namespace

rt::Task<Reply> sync_group(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
