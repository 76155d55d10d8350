// 33 AlterConfigs, versions 0-2.
//
//   v0  the whole set of configs of a resource; `validate_only`
//   v2  flexible encoding
//
// What is not named is deleted, which is why clients should prefer IncrementalAlterConfigs. All
// resources change in one commit, and each has its own error, which names the key. A null value,
// and a broker config that cannot change at run time, are INVALID_REQUEST.
#include "broker/handlers/config_resources.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/alter_configs.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AlterConfigsRequest;
using Response = wire::AlterConfigsResponse;

std::vector<Alteration> alterations_of(const Request& request) {
  std::vector<Alteration> out;
  for (const auto& resource : request.resources) {
    Alteration& item = out.emplace_back();
    item.type = resource.resource_type;
    item.name = resource.resource_name;
    for (const auto& config : resource.configs)
      item.changes.push_back({config.name, ConfigOperation::set, config.value});
    item.replace = true;
  }
  return out;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  std::vector<Alteration> alterations = alterations_of(request);
  co_await alter_all(Access(broker, context), alterations, request.validate_only);
  co_return answer_of<Response>(context, alterations);
}

}  // namespace

rt::Task<Reply> alter_configs(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
