// 64 UnregisterBroker, version 0.
//
//   v0  one broker, by its id
//
// A broker that died is taken out of the cluster without waiting for its session to end. If it
// lives after all, it finds itself expired and registers again. The broker that answers cannot
// unregister itself. An id that nobody holds after a barrier is BROKER_ID_NOT_REGISTERED.
#include "broker/access/access.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/unregister_broker.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::UnregisterBrokerRequest;
using Response = wire::UnregisterBrokerResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const NodeId node(request.broker_id);
  Response response;
  const auto say = [&](KafkaError error, std::string message) {
    response.error_code = context.code_of(error);
    response.error_message = std::move(message);
    return response;
  };
  if (Access(broker, context).check(Operation::alter, Resource::cluster()) != KafkaError::none)
    co_return say(KafkaError::cluster_authorization_failed, kForbiddenText);
  if (node == broker.engine().node_id())
    co_return say(KafkaError::invalid_request,
                  "Broker " + std::to_string(node.value) + " is this one; stop its process.");
  const api::Outcome outcome =
      co_await broker.engine().expire_broker(node, deadline_of(context.api_key, context.arrived));
  response.error_message.reset();
  if (outcome.ok()) {
    Access(broker, context)
        .note_change({Operation::alter, Resource::cluster(),
                      "broker " + std::to_string(node.value) + " unregistered"});
    co_return response;
  }
  if (outcome.failure)
    co_return say(to_kafka(ApiClass::admin, outcome.failure->code), outcome.failure->message);
  if (outcome.refusal == api::Refusal::not_found)
    co_return say(KafkaError::broker_id_not_registered,
                  "Broker ID " + std::to_string(node.value) + " is not currently registered");
  co_return say(to_kafka(ApiClass::admin, outcome.refusal),
                "The broker gave a sign of life in between.");
}

}  // namespace

rt::Task<Reply> unregister_broker(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
