// What the handlers of transactions share: whether there are any, who asks, which error is said.
//
// `Engine::transactions` is used only after `require_transactions` or `admit_producer` has said
// `none`. Tests: transactions_test.cc, features_test.cc.
#pragma once

#include <cstddef>
#include <functional>
#include <string_view>

#include "api/transactions.h"
#include "broker/access/access.h"
#include "broker/broker.h"
#include "broker/error_map.h"
#include "broker/request_context.h"
#include "rt/task.h"

namespace weir::broker::handlers {

/// Does not suspend if the cluster has transactions. Otherwise it runs a barrier, because the level
/// may just have risen, and then says UNSUPPORTED_VERSION and logs why.
rt::Task<KafkaError> require_transactions(Broker& broker, const RequestContext& context);
/// Says why there are no transactions, and what to do about it.
const char* no_transactions_text(const Broker& broker);

/// Refuses a forbidden id, then one that is empty or too long.
KafkaError check_transactional_id(const Access& access, Operation operation, std::string_view id);
/// Makes both checks for a producer's request. The caller keeps `id` alive.
rt::Task<KafkaError> admit_producer(Broker& broker, const RequestContext& context,
                                    std::string_view id);

template <class Row>
api::ProducerPair pair_of(const Row& row) {
  return {ProducerId(row.producer_id), ProducerEpoch(row.producer_epoch)};
}
api::TransactionProtocol protocol_of(const RequestContext& context);
/// The wait of an API that has no time-out of its own.
api::ClientWait wait_of(const RequestContext& context);

/// Chooses the code that the request's API knows in the request's version.
KafkaError transaction_error(const RequestContext& context, const api::Outcome& outcome);
/// Returns Kafka's word for a state.
std::string_view state_name(api::TransactionState state);

/// Runs `call(0)` to `call(count - 1)`, several at a time so that they can share commits.
rt::Task<void> run_overlapping(rt::Loop& loop, std::size_t count,
                               std::function<rt::Task<void>(std::size_t)> call);

}  // namespace weir::broker::handlers
