// 12 Heartbeat, versions 0-4.
//
//   v0  member and generation
//   v3  static members
//   v4  flexible encoding
//
// A heartbeat is answered from this broker's state and costs no request to the store. Only
// ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID and FENCED_INSTANCE_ID are said after a barrier. While a
// rebalance is prepared, the answer is REBALANCE_IN_PROGRESS.
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/heartbeat.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::HeartbeatRequest;
using Response = wire::HeartbeatResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const KafkaError refused =
      check_group(Access(broker, context), Operation::read, request.group_id);
  if (refused != KafkaError::none) {
    response.error_code = context.code_of(refused);
    co_return response;
  }
  api::MemberId from{std::move(request.group_id), std::move(request.member_id),
                     std::move(request.group_instance_id), request.generation_id};
  const api::Outcome outcome = co_await broker.engine().groups().heartbeat(
      std::move(from), deadline_of(context.api_key, context.arrived));
  response.error_code = context.code_of(error_of(context, outcome));
  co_return response;
}

}  // namespace

rt::Task<Reply> heartbeat(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
