// 44 IncrementalAlterConfigs, versions 0-1.
//
//   v0  SET and DELETE, for lists also APPEND and SUBTRACT; `validate_only`
//   v1  flexible encoding
//
// A change is guarded by the version of the configs that it was computed from. A subscription of
// client metrics exists from its first key to its last. All resources change in one commit, and
// each has its own error, which names the key. An unknown operation, and a broker config that
// cannot change at run time, are INVALID_REQUEST.
#include "broker/handlers/config_resources.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/incremental_alter_configs.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::IncrementalAlterConfigsRequest;
using Response = wire::IncrementalAlterConfigsResponse;

std::vector<Alteration> alterations_of(const Request& request) {
  std::vector<Alteration> out;
  for (const auto& resource : request.resources) {
    Alteration& item = out.emplace_back();
    item.type = resource.resource_type;
    item.name = resource.resource_name;
    for (const auto& config : resource.configs) {
      if (config.config_operation < 0 || config.config_operation > 3)
        item.refuse(KafkaError::invalid_request, "Unknown operation on " + config.name + ".");
      item.changes.push_back(
          {config.name, static_cast<ConfigOperation>(config.config_operation), config.value});
    }
  }
  return out;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  std::vector<Alteration> alterations = alterations_of(request);
  co_await alter_all(Access(broker, context), alterations, request.validate_only);
  co_return answer_of<Response>(context, alterations);
}

}  // namespace

rt::Task<Reply> incremental_alter_configs(Broker& broker, RequestContext& context,
                                          SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
