#include "tests/sim/transactions/requests.h"

#include "base/narrow.h"

namespace weir::sim {

namespace {

/// A broker that was expired meanwhile sends its client elsewhere (broker/error_map.cc).
Reply reply_of(const api::Outcome& outcome, api::ProducerPair pair = {}) {
  if (outcome.refusal != api::Refusal::not_registered) return {{outcome, pair}};
  return {{{.failure = Error(ErrorCode::unavailable, "the broker was expired")}}};
}

rt::Task<Reply> reply_to(rt::Task<api::PairOutcome> task) {
  const api::PairOutcome outcome = co_await std::move(task);
  co_return reply_of(outcome, outcome.pair);
}
rt::Task<Reply> reply_to(rt::Task<api::Outcome> task) {
  co_return reply_of(co_await std::move(task));
}
rt::Task<Reply> reply_to(rt::Task<std::vector<api::Outcome>> task) {
  const std::vector<api::Outcome> outcomes = co_await std::move(task);
  co_return reply_of(outcomes.at(0));
}

rt::Task<Reply> produce(api::Engine& engine, api::TransactionClaim claim,
                        std::vector<api::ProduceItem> items, api::ClientWait wait) {
  const api::JoinOutcome joined = co_await engine.transactions()->join(std::move(claim), wait);
  if (!joined.ok()) co_return reply_of(joined);
  for (api::ProduceItem& item : items) {
    // A broker stamps what it was sent.
    item.batch = SharedBytes::copy_of(item.batch.view());
    item.transaction = joined.transaction;
    item.client_gone = wait.gone;
  }
  Reply reply;
  reply.batches = co_await engine.produce(std::move(items), wait.deadline);
  co_return reply;
}

}  // namespace

Question init_request(api::TransactionClaim claim, Duration time_out) {
  return [claim = std::move(claim), time_out](api::Engine& engine, api::ClientWait wait) {
    return reply_to(engine.transactions()->init(claim, narrow<std::int32_t>(time_out / 1ms), wait));
  };
}

Question begin_request(api::TransactionClaim claim) {
  return [claim = std::move(claim)](api::Engine& engine, api::ClientWait wait) {
    return reply_to(engine.transactions()->begin(claim, wait));
  };
}

Question produce_request(api::TransactionClaim claim, std::vector<api::ProduceItem> items) {
  return [claim = std::move(claim), items = std::move(items)](api::Engine& engine,
                                                              api::ClientWait wait) {
    return produce(engine, claim, items, wait);
  };
}

Question offset_request(api::TransactionClaim claim, api::MemberId from,
                        api::OffsetToCommit offset) {
  return [claim = std::move(claim), from = std::move(from), offset = std::move(offset)](
             api::Engine& engine, api::ClientWait wait) {
    return reply_to(engine.transactions()->commit_offsets(claim, from, {offset}, wait));
  };
}

Question end_request(api::TransactionClaim claim, api::TransactionState outcome) {
  return [claim = std::move(claim), outcome](api::Engine& engine, api::ClientWait wait) {
    return reply_to(engine.transactions()->end(claim, outcome, wait));
  };
}

}  // namespace weir::sim
