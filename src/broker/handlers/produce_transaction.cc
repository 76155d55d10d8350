#include "broker/handlers/produce_transaction.h"

#include <algorithm>
#include <utility>

#include "broker/handlers/transaction_requests.h"
#include "broker/refusal_text.h"

namespace weir::broker::handlers {
namespace {

bool joins(const ProducePart& part) { return part.good() && part.item.info.transactional; }

api::ProducerPair pair_in(const ProducePart& part) {
  return {part.item.info.producer, part.item.info.epoch};
}

void refuse_joining(std::vector<ProducePart>& parts, KafkaError error, const std::string& why) {
  for (ProducePart& part : parts)
    if (joins(part)) part.refuse(error, why);
}

}  // namespace

void check_transactional_right(const Access& access, const std::optional<std::string>& id,
                               std::vector<ProducePart>& parts) {
  if (id ? access.check(Operation::write, Resource::transactional_id(*id)) == KafkaError::none
         : std::ranges::none_of(parts, joins))
    return;
  for (ProducePart& part : parts)
    part.refuse(KafkaError::transactional_id_authorization_failed,
                id ? kForbiddenText : "a transactional batch needs a transactional id.");
}

rt::Task<void> join_transaction(Broker& broker, const RequestContext& context, std::string id,
                                std::vector<ProducePart>& parts, MonoTime deadline) {
  const auto first = std::ranges::find_if(parts, joins);
  if (first == parts.end()) co_return;
  const api::ProducerPair pair = pair_in(*first);
  const auto is_of_another = [&](const ProducePart& part) {
    return joins(part) && pair_in(part) != pair;
  };
  if (std::ranges::any_of(parts, is_of_another)) {
    for (ProducePart& part : parts)
      if (part.good())
        part.refuse(KafkaError::invalid_producer_id_mapping,
                    "the transactional batches of a request must have one producer id and epoch.");
    co_return;
  }
  if (id.empty())
    co_return refuse_joining(parts, KafkaError::invalid_request, "the transactional id is empty.");
  const KafkaError served = co_await require_transactions(broker, context);
  if (served == KafkaError::unsupported_version)
    co_return refuse_joining(parts, KafkaError::invalid_txn_state, no_transactions_text(broker));
  if (served != KafkaError::none)
    co_return refuse_joining(parts, served, "this broker cannot read the commit log.");
  const api::JoinOutcome joined = co_await broker.engine().transactions()->join(
      {std::move(id), pair, protocol_of(context)}, {deadline, context.given_up.get()});
  // Whatever has failed, nothing was stored.
  if (joined.failure)
    co_return refuse_joining(parts, to_kafka(ApiClass::produce, ErrorCode::unavailable),
                             joined.failure->message + ".");
  if (!joined.ok())
    co_return refuse_joining(parts, transaction_error(context, joined),
                             refusal_text(joined.refusal));
  for (ProducePart& part : parts) {
    if (!joins(part)) continue;
    part.item.transaction = joined.transaction;
    part.item.client_gone = context.given_up.get();
  }
}

}  // namespace weir::broker::handlers
