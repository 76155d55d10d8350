// 15 DescribeGroups, versions 0-6.
//
//   v0  classic groups with their members; any other name is "Dead" without an error
//   v3  authorized operations
//   v4  instance ids
//   v5  flexible encoding
//   v6  GROUP_ID_NOT_FOUND for a "Dead" group; error messages
//
// Groups that pass `check_group` are described after a barrier. Metadata and assignments are shown
// of stable groups only. A group named twice is described once. Without memory for it, the answer
// is COORDINATOR_LOAD_IN_PROGRESS.
#include "api/group_directory.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/serve.h"
#include "wire/describe_groups.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeGroupsRequest;
using Response = wire::DescribeGroupsResponse;

void fill(api::DescribedGroup& found, Response::DescribedGroup& out) {
  out.group_state = found.listing.state;
  out.protocol_type = found.listing.protocol_type;
  out.protocol_data = std::move(found.protocol_name);
  for (api::DescribedMember& member : found.members)
    out.members.push_back({.member_id = std::move(member.id),
                           .group_instance_id = std::move(member.instance),
                           .client_id = std::move(member.client_id),
                           .client_host = std::move(member.client_host),
                           .member_metadata = std::move(member.metadata),
                           .member_assignment = std::move(member.assignment)});
}

std::size_t answer_bytes(const api::DescribedGroup& found) {
  std::size_t bytes = sizeof(Response::DescribedGroup);
  for (const api::DescribedMember& member : found.members)
    bytes += sizeof(Response::DescribedGroupMember) + member.id.size() + member.client_id.size() +
             member.client_host.size() + member.metadata.size() + member.assignment.size();
  return bytes;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  merge_repeated(request.groups, [](const std::string& group) { return group; });
  const Access access(broker, context);
  std::vector<std::string> allowed;
  std::vector<KafkaError> errors;
  for (const std::string& group : request.groups) {
    errors.push_back(check_group(access, Operation::describe, group));
    if (errors.back() == KafkaError::none) allowed.push_back(group);
  }
  std::vector<api::DescribedGroup> described;
  if (!allowed.empty())
    described = co_await broker.engine().group_directory().describe_groups(
        std::move(allowed), deadline_of(context.api_key, context.arrived));
  Response response;
  std::size_t next = 0;
  for (std::size_t i = 0; i < errors.size(); ++i) {
    Response::DescribedGroup& out = response.groups.emplace_back();
    out.group_id = request.groups[i];
    if (request.include_authorized_operations)
      out.authorized_operations = access.operations_on(Resource::group(out.group_id));
    if (errors[i] != KafkaError::none) {
      out.error_code = context.code_of(errors[i]);
      continue;
    }
    api::DescribedGroup& found = described[next++];
    if (found.refusal == api::Refusal::group_not_found) {
      out.group_state = "Dead";
      if (context.version < 6) continue;
      out.error_code = context.code_of(KafkaError::group_id_not_found);
      out.error_message = "there is no classic group \"" + out.group_id + "\"";
    } else if (!found.ok()) {
      out.error_code = context.code_of(error_of(context, found));
    } else if (!co_await room.take(answer_bytes(found))) {
      out.error_code = context.code_of(KafkaError::coordinator_load_in_progress);
      if (context.version >= 6) out.error_message = room.refusal("groups");
    } else {
      fill(found, out);
    }
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_groups(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
