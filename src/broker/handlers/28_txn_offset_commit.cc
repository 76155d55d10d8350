// 28 TxnOffsetCommit, versions 0-6.
//
//   v0  offsets that become the group's when the transaction commits
//   v2  leader epochs
//   v3  flexible encoding; member and generation (KIP-447)
//   v4  TRANSACTION_ABORTABLE
//   v5  the second protocol, in which the request begins a transaction if none is open (KIP-890)
//   v6  topics by id; STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND
//
// Unlike in OffsetCommit, generation -1 is accepted while the group has members, and a member's own
// generation while assignments are awaited. Sizes are limited as there.
#include "broker/handlers/commit_rows.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/serve.h"
#include "wire/txn_offset_commit.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::TxnOffsetCommitRequest;
using Response = wire::TxnOffsetCommitResponse;

KafkaError error_of_commit(const RequestContext& context, const api::Outcome& outcome) {
  using R = api::Refusal;
  if (context.version < 6 &&
      (outcome.refusal == R::group_not_found || outcome.refusal == R::stale_member_epoch))
    return KafkaError::illegal_generation;
  if (context.version >= 6 && outcome.refusal == R::unknown_topic)
    return KafkaError::unknown_topic_id;
  return transaction_error(context, outcome);
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  CommitRows rows(request);
  KafkaError error = co_await admit_producer(broker, context, request.transactional_id);
  if (error == KafkaError::none) error = check_group(access, Operation::read, request.group_id);
  if (error != KafkaError::none) co_return rows.refuse_all<Response>(context, error);
  rows.look_up(co_await resolve(access, rows.names(), Operation::read));
  std::vector<api::OffsetToCommit> offsets = rows.offsets(broker);
  if (offsets.empty()) co_return rows.answer<Response>(context);
  api::MemberId from{request.group_id, request.member_id, request.group_instance_id,
                     request.generation_id_or_member_epoch};
  const std::vector<api::Outcome> outcomes =
      co_await broker.engine().transactions()->commit_offsets(
          {request.transactional_id, pair_of(request), protocol_of(context)}, std::move(from),
          std::move(offsets), wait_of(context));
  rows.settle(context, outcomes, error_of_commit);
  co_return rows.answer<Response>(context);
}

}  // namespace

rt::Task<Reply> txn_offset_commit(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
