// 60 DescribeCluster, versions 0-2.
//
//   v0  cluster id, live brokers, authorized operations
//   v1  endpoints of controllers, of which there are none (MISMATCHED_ENDPOINT_TYPE)
//   v2  fenced brokers, of which there are none
//
// Zones are shown as racks, and this broker as the controller.
#include "broker/access/access.h"
#include "broker/handlers/handlers.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/describe_cluster.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeClusterRequest;
using Response = wire::DescribeClusterResponse;

constexpr std::int8_t kBrokers = 1;
constexpr std::int8_t kControllers = 2;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  response.cluster_id = broker.cluster_id();
  if (request.endpoint_type != kBrokers) {
    response.error_code = context.code_of(request.endpoint_type == kControllers
                                              ? KafkaError::mismatched_endpoint_type
                                              : KafkaError::unsupported_endpoint_type);
    response.error_message = "This is an endpoint of brokers.";
    co_return response;
  }
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations =
        Access(broker, context).operations_on(Resource::cluster());
  response.controller_id = broker.engine().node_id().value;
  for (const VisibleBroker& node : placement.visible())
    response.brokers.push_back(
        {.broker_id = node.id.value, .host = node.host, .port = node.port, .rack = node.rack});
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_cluster(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
