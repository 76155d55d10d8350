// 08 OffsetCommit, versions 2-10.
//
//   v2   offsets with metadata; `retention_time_ms` (2-4) is not used
//   v6   leader epochs
//   v7   static members
//   v8   flexible encoding
//   v9   STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND
//   v10  topics by id
//
// A member commits with its generation or epoch; anybody may commit with generation -1 while the
// group has no members. The whole request is one commit, and INVALID_COMMIT_OFFSET_SIZE if one log
// entry cannot take it. `offset.metadata.max.bytes` limits the metadata. While assignments are
// awaited, the answer is REBALANCE_IN_PROGRESS.
#include "api/offsets.h"
#include "broker/deadlines.h"
#include "broker/handlers/commit_rows.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/offset_commit.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::OffsetCommitRequest;
using Response = wire::OffsetCommitResponse;

KafkaError error_of_commit(const RequestContext& context, const api::Outcome& outcome) {
  const std::int16_t version = context.version;
  if (outcome.refusal == api::Refusal::group_not_found && version < 9)
    return KafkaError::illegal_generation;
  if (outcome.refusal == api::Refusal::stale_member_epoch && version < 9)
    return KafkaError::unsupported_version;
  if (outcome.refusal == api::Refusal::unknown_topic && version >= 10)
    return KafkaError::unknown_topic_id;
  return error_of(context, outcome);
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  rt::Turnstile::Ticket ticket(context.connection.queue_order);
  const MonoTime deadline = deadline_of(context.api_key, context.arrived);
  const Access access(broker, context);
  CommitRows rows(request);
  if (const KafkaError error = check_group(access, Operation::read, request.group_id);
      error != KafkaError::none)
    co_return rows.refuse_all<Response>(context, error);
  rows.look_up(co_await resolve(access, rows.names(), Operation::read));
  co_await ticket.wait_for_turn();
  // The next request runs only when this task has suspended, and by then the engine is called.
  ticket.leave();
  std::vector<api::OffsetToCommit> offsets = rows.offsets(broker);
  if (offsets.empty()) co_return rows.answer<Response>(context);
  api::MemberId from{request.group_id, request.member_id, request.group_instance_id,
                     request.generation_id_or_member_epoch};
  const std::vector<api::Outcome> outcomes = co_await broker.engine().offsets().commit_offsets(
      std::move(from), std::move(offsets), deadline);
  rows.settle(context, outcomes, error_of_commit);
  co_return rows.answer<Response>(context);
}

}  // namespace

rt::Task<Reply> offset_commit(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
