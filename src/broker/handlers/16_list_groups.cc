// 16 ListGroups, versions 0-5.
//
//   v0  groups and their protocol types
//   v3  flexible encoding
//   v4  states, and a filter by them
//   v5  types, and a filter by them
//
// A broker lists the groups that FindCoordinator sends to it, so clients that ask every broker see
// each once. Filters ignore case, and an empty one lets everything pass. The list is made after a
// barrier; if that fails, the answer is COORDINATOR_NOT_AVAILABLE.
#include <algorithm>
#include <cctype>
#include <set>

#include "api/group_directory.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/list_groups.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ListGroupsRequest;
using Response = wire::ListGroupsResponse;

std::string lowered(std::string text) {
  std::ranges::transform(text, text.begin(), [](unsigned char c) { return std::tolower(c); });
  return text;
}

/// A set, because a request may name a million words.
using Filter = std::set<std::string>;
Filter filter_of(std::vector<std::string>& words) {
  Filter filter;
  for (std::string& word : words) filter.insert(lowered(std::move(word)));
  return filter;
}

bool passes(const Filter& filter, std::string_view value) {
  return filter.empty() || filter.contains(lowered(std::string(value)));
}

std::string_view type_name(api::GroupKind kind) {
  return kind == api::GroupKind::consumer ? "consumer" : "classic";
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  Response response;
  auto groups = co_await broker.engine().group_directory().list_groups(
      deadline_of(context.api_key, context.arrived));
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  if (!groups || !placement.known()) {
    response.error_code = context.code_of(to_kafka(ApiClass::coordinator, ErrorCode::unavailable));
    co_return response;
  }
  const Filter states = filter_of(request.states_filter);
  const Filter types = filter_of(request.types_filter);
  const Access access(broker, context);
  const bool sees_all = access.allows(Operation::describe, Resource::cluster());
  for (api::GroupListing& group : *groups) {
    if (!sees_all && !access.allows(Operation::describe, Resource::group(group.group))) continue;
    if (placement.coordinator(group.group) != broker.engine().node_id()) continue;
    const std::string_view type = type_name(group.kind);
    if (!passes(states, group.state) || !passes(types, type)) continue;
    if (!room.take_now(sizeof(response.groups.front()) +
                       2 * (group.group.size() + group.protocol_type.size())))
      co_return Response{.error_code = context.code_of(KafkaError::coordinator_load_in_progress)};
    response.groups.push_back({.group_id = std::move(group.group),
                               .protocol_type = std::move(group.protocol_type),
                               .group_state = std::move(group.state),
                               .group_type = std::string(type)});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> list_groups(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
