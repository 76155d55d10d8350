// 22 InitProducerId, versions 0-5.
//
//   v0  a new producer id with epoch 0, or the next epoch of a transactional id
//   v2  flexible encoding
//   v3  the id and epoch that the client had; one without the other is INVALID_REQUEST
//   v4  PRODUCER_FENCED
//
// As in Kafka, an idempotent producer gets a new id whichever it had. A transactional one that
// names no id fences all older instances. Its open transaction is aborted before the answer, so
// there is never a CONCURRENT_TRANSACTIONS. `transaction.max.timeout.ms` limits the time-out.
#include "broker/access/access.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/init_producer_id.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::InitProducerIdRequest;
using Response = wire::InitProducerIdResponse;

Response refused(const RequestContext& context, KafkaError error) {
  return {.error_code = context.code_of(error), .producer_id = -1, .producer_epoch = -1};
}

KafkaError check_idempotent_right(const Access& access) {
  if (access.allows(Operation::idempotent_write, Resource::cluster()) ||
      access.allows(Operation::write, Resource::any_topic()))
    return KafkaError::none;
  return access.check(Operation::idempotent_write, Resource::cluster());
}

rt::Task<Response> init_idempotent(Broker& broker, const RequestContext& context, Request request) {
  if (const KafkaError denied = check_idempotent_right(Access(broker, context));
      denied != KafkaError::none)
    co_return refused(context, denied);
  if ((request.producer_id == -1) != (request.producer_epoch == -1))
    co_return refused(context, KafkaError::invalid_request);
  auto id = co_await broker.engine().new_producer_id(deadline_of(context.api_key, context.arrived));
  if (!id) co_return refused(context, to_kafka(ApiClass::transaction, id.error().code));
  co_return Response{.producer_id = id->value, .producer_epoch = 0};
}

rt::Task<Response> init_transactional(Broker& broker, const RequestContext& context,
                                      api::TransactionClaim claim, std::int32_t timeout_ms) {
  if (const KafkaError error = co_await admit_producer(broker, context, claim.id);
      error != KafkaError::none)
    co_return refused(context, error);
  if (claim.pair != api::ProducerPair() && (!claim.pair.is_set() || claim.pair.epoch.value < 0))
    co_return refused(context, KafkaError::invalid_request);
  if (timeout_ms <= 0 ||
      timeout_ms > config::broker_integer(broker.config_sources(), "transaction.max.timeout.ms"))
    co_return refused(context, KafkaError::invalid_transaction_timeout);
  const api::PairOutcome outcome =
      co_await broker.engine().transactions()->init(std::move(claim), timeout_ms, wait_of(context));
  if (!outcome.ok()) co_return refused(context, transaction_error(context, outcome));
  co_return Response{.producer_id = outcome.pair.id.value,
                     .producer_epoch = outcome.pair.epoch.value};
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  if (!request.transactional_id) return init_idempotent(broker, context, std::move(request));
  return init_transactional(broker, context, {*request.transactional_id, pair_of(request)},
                            request.transaction_timeout_ms);
}

}  // namespace

rt::Task<Reply> init_producer_id(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
