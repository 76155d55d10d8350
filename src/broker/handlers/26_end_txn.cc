// 26 EndTxn, versions 0-5.
//
//   v0  commits or aborts
//   v2  PRODUCER_FENCED
//   v3  flexible encoding
//   v5  the second protocol: each end raises the epoch, and the answer has the new one (KIP-890)
//
// The answer comes when all markers and offsets are visible, so the next transaction can begin at
// once. A repetition gets the same answer, at any broker.
#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/end_txn.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::EndTxnRequest;
using Response = wire::EndTxnResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  if (const KafkaError error = co_await admit_producer(broker, context, request.transactional_id);
      error != KafkaError::none)
    co_return Response{.error_code = context.code_of(error)};
  const api::PairOutcome outcome = co_await broker.engine().transactions()->end(
      {request.transactional_id, pair_of(request), protocol_of(context)},
      request.committed ? api::TransactionState::committed : api::TransactionState::aborted,
      wait_of(context));
  if (!outcome.ok())
    co_return Response{.error_code = context.code_of(transaction_error(context, outcome))};
  co_return Response{.producer_id = outcome.pair.id.value,
                     .producer_epoch = outcome.pair.epoch.value};
}

}  // namespace

rt::Task<Reply> end_txn(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
