// 42 DeleteGroups, versions 0-3.
//
//   v0  groups of every kind, with their offsets
//   v2  flexible encoding
//
// All groups of a request go in one commit. One that has members answers NON_EMPTY_GROUP.
#include "api/group_directory.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/delete_groups.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DeleteGroupsRequest;
using Response = wire::DeleteGroupsResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  std::vector<std::string> groups;
  std::vector<KafkaError> errors;
  for (const std::string& group : request.groups_names) {
    errors.push_back(check_group(Access(broker, context), Operation::remove, group));
    if (errors.back() == KafkaError::none) groups.push_back(group);
  }
  std::vector<api::Outcome> outcomes;
  if (!groups.empty())
    outcomes = co_await broker.engine().group_directory().delete_groups(
        std::move(groups), deadline_of(context.api_key, context.arrived));
  Response response;
  std::size_t next = 0;
  for (std::size_t i = 0; i < errors.size(); ++i) {
    KafkaError error = errors[i];
    if (error == KafkaError::none) error = error_of(context, outcomes[next++]);
    if (error == KafkaError::none)
      Access(broker, context)
          .note_change({Operation::remove, Resource::group(request.groups_names[i]), "deleted"});
    response.results.push_back(
        {.group_id = std::move(request.groups_names[i]), .error_code = context.code_of(error)});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> delete_groups(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
