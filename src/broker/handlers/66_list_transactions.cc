// 66 ListTransactions, versions 0-2.
//
//   v0  transactional ids, filtered by state and by producer id (KIP-664)
//   v1  a filter by the time since the transaction began (KIP-994)
//   v2  a filter by a regular expression in RE2's syntax, which the whole id must match (KIP-1152)
//
// A broker lists the ids that FindCoordinator sends to it, so clients that ask every broker see
// each once. Ids that the client may not describe are left out. The list is made after a barrier.
// If that fails or the list finds no memory, the answer is COORDINATOR_LOAD_IN_PROGRESS, the only
// error after which Kafka's admin client asks again.
#include <span>

#include "broker/handlers/handlers.h"
#include "broker/handlers/transaction_filter.h"
#include "broker/handlers/transaction_requests.h"
#include "broker/limits.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/list_transactions.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ListTransactionsRequest;
using Response = wire::ListTransactionsResponse;
using Row = Response::TransactionState;

/// Adds the ids that may pass the filter. Returns false if they do not fit.
bool collect(const Access& access, const Placement& placement, const TransactionFilter& filter,
             AnswerRoom& room, std::vector<Row>& rows) {
  api::Engine& engine = access.broker().engine();
  bool fits = true;
  const auto add = [&](const api::TransactionSummary& known) {
    if (!filter.may_pass(known) || placement.coordinator(known.id) != engine.node_id() ||
        !access.allows(Operation::describe, Resource::transactional_id(known.id)))
      return true;
    // The vector doubles as it grows, and the encoded answer has the id again.
    fits = room.take_now(2 * (sizeof(Row) + known.id.size()));
    if (fits) rows.push_back({known.id, known.pair.id.value, std::string(state_name(known.state))});
    return fits;
  };
  if (filter.wants_only_open())
    engine.transactions()->visit_open(add);
  else
    engine.transactions()->visit_all(add);
  return fits;
}

/// Empties the ids that do not match in a first slice of `rows`, and returns the other rows.
std::span<Row> match_slice(const TransactionFilter& filter, std::span<Row> rows) {
  for (std::size_t bytes = 0; !rows.empty() && bytes < kIdMatchSliceBytes; rows = rows.subspan(1)) {
    std::string& id = rows.front().transactional_id;
    bytes += id.size();
    if (!filter.matches(id)) id.clear();
  }
  return rows;
}

/// Returns false if the client's wait is over first.
rt::Task<bool> keep_matching(Broker& broker, const TransactionFilter& filter, api::ClientWait wait,
                             std::vector<Row>& rows) {
  for (std::span<Row> rest = rows; !rest.empty();) {
    if (wait.is_over(broker.loop().now())) co_return false;
    rest = co_await rt::run_blocking(broker.loop(), broker.workers(),
                                     [&] { return match_slice(filter, rest); });
  }
  std::erase_if(rows, [](const Row& row) { return row.transactional_id.empty(); });
  co_return true;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  const auto refused = [&](KafkaError why) { return Response{.error_code = context.code_of(why)}; };
  const KafkaError not_now = to_kafka(ApiClass::transaction, ErrorCode::unavailable);
  const Access access(broker, context);
  if (const Result<void> proved = co_await access.barrier(); !proved) co_return refused(not_now);
  if (const KafkaError error = co_await require_transactions(broker, context);
      error != KafkaError::none)
    co_return refused(error);
  const TransactionFilter filter(std::move(request), broker.loop().wall_now());
  if (filter.has_bad_pattern()) co_return refused(KafkaError::invalid_regular_expression);
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  if (!placement.known()) co_return refused(not_now);
  Response response{.unknown_state_filters = filter.unknown_states()};
  if (!collect(access, placement, filter, room, response.transaction_states)) {
    broker.log_refusal(context, room.refusal("transactional ids"));
    co_return refused(not_now);
  }
  if (filter.has_pattern() &&
      !co_await keep_matching(broker, filter, wait_of(context), response.transaction_states))
    co_return refused(not_now);
  co_return response;
}

}  // namespace

rt::Task<Reply> list_transactions(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
