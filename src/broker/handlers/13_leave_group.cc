// 13 LeaveGroup, versions 0-5.
//
//   v0  one member
//   v3  several members, each with its own error; static ones by their instance id alone
//   v4  flexible encoding
//
// A member that was given an id and has not joined with it yet can leave as well.
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/leave_group.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::LeaveGroupRequest;
using Response = wire::LeaveGroupResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const KafkaError refused =
      check_group(Access(broker, context), Operation::read, request.group_id);
  if (refused != KafkaError::none) {
    response.error_code = context.code_of(refused);
    co_return response;
  }
  std::vector<api::LeavingId> leaving;
  if (context.version < 3) leaving.push_back({request.member_id, std::nullopt});
  for (const Request::MemberIdentity& member : request.members)
    leaving.push_back({member.member_id, member.group_instance_id});
  const std::vector<api::Outcome> outcomes =
      co_await broker.engine().groups().leave(std::move(request.group_id), std::move(leaving),
                                              deadline_of(context.api_key, context.arrived));
  if (context.version < 3) {
    response.error_code = context.code_of(error_of(context, outcomes.front()));
    co_return response;
  }
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    Request::MemberIdentity& member = request.members[i];
    if (outcomes[i].failure) response.error_code = context.code_of(error_of(context, outcomes[i]));
    response.members.push_back({.member_id = std::move(member.member_id),
                                .group_instance_id = std::move(member.group_instance_id),
                                .error_code = context.code_of(error_of(context, outcomes[i]))});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> leave_group(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
