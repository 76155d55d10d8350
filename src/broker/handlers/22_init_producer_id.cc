// 22 InitProducerId, versions 0-5.
//
//   v0  a new producer id with epoch 0
//   v2  flexible encoding
//   v3  the id and epoch that the client had; one without the other is INVALID_REQUEST
//
// As in Kafka, an idempotent producer gets a new id whichever it had. Transactional ids are refused
// with INVALID_REQUEST, and the transactional APIs are not advertised.
#include "broker/access/access.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/init_producer_id.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::InitProducerIdRequest;
using Response = wire::InitProducerIdResponse;

KafkaError check_right(const Access& access, const Request& request) {
  if (request.transactional_id)
    return access.check(Operation::write, Resource::transactional_id(*request.transactional_id));
  if (access.allows(Operation::idempotent_write, Resource::cluster()) ||
      access.allows(Operation::write, Resource::any_topic()))
    return KafkaError::none;
  return access.check(Operation::idempotent_write, Resource::cluster());
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  response.producer_epoch = -1;
  if (const KafkaError denied = check_right(Access(broker, context), request);
      denied != KafkaError::none) {
    response.error_code = context.code_of(denied);
    co_return response;
  }
  const bool half_named = (request.producer_id == -1) != (request.producer_epoch == -1);
  if (request.transactional_id || half_named) {
    response.error_code = context.code_of(KafkaError::invalid_request);
    co_return response;
  }
  auto id = co_await broker.engine().new_producer_id(deadline_of(context.api_key, context.arrived));
  if (!id) {
    response.error_code = context.code_of(to_kafka(ApiClass::producer_id, id.error().code));
    co_return response;
  }
  response.producer_id = id->value;
  response.producer_epoch = 0;
  co_return response;
}

}  // namespace

rt::Task<Reply> init_producer_id(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
