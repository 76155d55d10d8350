// 25 AddOffsetsToTxn, versions 0-4.
//
//   v0  opens the transaction of a producer of the first protocol
//   v2  PRODUCER_FENCED
//   v3  flexible encoding
//
// Only the right to the group is checked here; the group joins the transaction with its first
// TxnOffsetCommit.
#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/add_offsets_to_txn.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AddOffsetsToTxnRequest;
using Response = wire::AddOffsetsToTxnResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  KafkaError error = co_await admit_producer(broker, context, request.transactional_id);
  if (error == KafkaError::none)
    error = Access(broker, context).check(Operation::read, Resource::group(request.group_id));
  if (error != KafkaError::none) co_return Response{.error_code = context.code_of(error)};
  const api::Outcome outcome = co_await broker.engine().transactions()->begin(
      {request.transactional_id, pair_of(request), api::TransactionProtocol::first},
      wait_of(context));
  co_return Response{.error_code = context.code_of(transaction_error(context, outcome))};
}

}  // namespace

rt::Task<Reply> add_offsets_to_txn(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
