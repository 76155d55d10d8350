#include "broker/handlers/transaction_requests.h"

#include <cstdint>

#include "api/limits.h"
#include "broker/deadlines.h"
#include "broker/features.h"
#include "broker/handlers/group_requests.h"
#include "broker/limits.h"
#include "rt/scope.h"

namespace weir::broker::handlers {
namespace {

constexpr std::int16_t kNever = INT16_MAX;

/// The first versions of an API that know the newer codes, and that speak the second protocol.
struct Since {
  std::int16_t key = -1;
  std::int16_t fenced = kNever;
  std::int16_t abortable = kNever;
  std::int16_t second_protocol = kNever;
};

/// Produce and TxnOffsetCommit never say PRODUCER_FENCED, which would end a client that can abort.
constexpr Since kSince[] = {
    {.key = 0, .abortable = 11, .second_protocol = 12},  // Produce
    {.key = 22, .fenced = 4},                            // InitProducerId
    {.key = 24, .fenced = 2},                            // AddPartitionsToTxn
    {.key = 25, .fenced = 2},                            // AddOffsetsToTxn
    {.key = 26, .fenced = 2, .second_protocol = 5},      // EndTxn
    {.key = 28, .abortable = 4, .second_protocol = 5},   // TxnOffsetCommit
};

Since since_of(const RequestContext& context) {
  for (const Since& row : kSince)
    if (row.key == context.api_key) return row;
  return {};
}

}  // namespace

rt::Task<KafkaError> require_transactions(Broker& broker, const RequestContext& context) {
  if (has_transactions(broker)) co_return KafkaError::none;
  const Access access(broker, context);
  if (const Result<void> proved = co_await access.barrier(); !proved)
    co_return to_kafka(api_class(context.api_key), ErrorCode::unavailable);
  if (has_transactions(broker)) co_return KafkaError::none;
  broker.log_refusal(context, no_transactions_text(broker));
  co_return KafkaError::unsupported_version;
}

const char* no_transactions_text(const Broker& broker) {
  if (broker.engine().transactions() == nullptr) return "This kind of cluster has no transactions.";
  return "Transactions need feature level 2. Upgrade all brokers, then run `weir feature raise 2`.";
}

KafkaError check_transactional_id(const Access& access, Operation operation, std::string_view id) {
  const KafkaError denied = access.check(operation, Resource::transactional_id(id));
  if (denied != KafkaError::none) return denied;
  const bool good = !id.empty() && id.size() <= api::kTransactionalIdBytesMax;
  return good ? KafkaError::none : KafkaError::invalid_request;
}

rt::Task<KafkaError> admit_producer(Broker& broker, const RequestContext& context,
                                    std::string_view id) {
  const KafkaError error = check_transactional_id(Access(broker, context), Operation::write, id);
  if (error != KafkaError::none) co_return error;
  co_return co_await require_transactions(broker, context);
}

api::TransactionProtocol protocol_of(const RequestContext& context) {
  return context.version >= since_of(context).second_protocol ? api::TransactionProtocol::second
                                                              : api::TransactionProtocol::first;
}

api::ClientWait wait_of(const RequestContext& context) {
  return {deadline_of(context.api_key, context.arrived), context.given_up.get()};
}

KafkaError transaction_error(const RequestContext& context, const api::Outcome& outcome) {
  using R = api::Refusal;
  if (outcome.refusal == R::invalid_producer_epoch && context.version >= since_of(context).fenced)
    return KafkaError::producer_fenced;
  if ((outcome.refusal == R::not_in_transaction || outcome.refusal == R::transaction_too_large) &&
      context.version >= since_of(context).abortable)
    return KafkaError::transaction_abortable;
  return error_of(context, outcome);
}

std::string_view state_name(api::TransactionState state) {
  switch (state) {
    case api::TransactionState::empty: break;
    case api::TransactionState::open: return "Ongoing";
    case api::TransactionState::committed: return "CompleteCommit";
    case api::TransactionState::aborted: return "CompleteAbort";
  }
  return "Empty";
}

rt::Task<void> run_overlapping(rt::Loop& loop, std::size_t count,
                               std::function<rt::Task<void>(std::size_t)> call) {
  rt::Scope calls(loop);
  for (std::size_t i = 0; i < count; ++i) {
    if (i != 0 && i % kTransactionCallsMax == 0) {
      co_await calls.join();
      co_await rt::yield(loop);
    }
    calls.spawn(call(i));
  }
  co_await calls.join();
}

}  // namespace weir::broker::handlers
