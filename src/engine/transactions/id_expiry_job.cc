#include "engine/transactions/id_expiry_job.h"

#include <algorithm>

#include "base/narrow.h"
#include "engine/limits.h"
#include "state/commands/expire_transactional_ids.h"
#include "state/transactions/transaction_table.h"

namespace weir::engine {

IdExpiryJob::IdExpiryJob(CoreJobContext& context, ClockJob& clock)
    : context_(context),
      clock_(clock),
      expired_(context.metrics.counter("weir_transactional_ids_expired_total",
                                       "Unused transactional ids that were forgotten")) {}

Duration IdExpiryJob::period() const {
  const MaintenanceOptions& rules = context_.rules();
  return std::min(rules.transactional_id_expiration_check,
                  std::max<Duration>(rules.transactional_id_expiration, 1s));
}

bool IdExpiryJob::waits_for_clock() const {
  const state::State& state = context_.state();
  bool waits = false;
  state.transactions().visit_idle([&](const state::TransactionalId& id) {
    const std::int64_t changed = state.folded_by_ms(id.changed).value_or(state.clock_ms());
    waits = state.clock_ms() - changed < expiration_ms() &&
            context_.loop.wall_now().value - changed >= expiration_ms();
    return false;
  });
  return waits;
}

rt::Task<Result<bool>> IdExpiryJob::run_once() {
  if (!is_mine(context_, name())) co_return false;
  if (waits_for_clock()) WEIR_CO_TRY(co_await clock_.catch_up());
  const state::State& state = context_.state();
  state::command::ExpireTransactionalIds command;
  state.transactions().visit_idle([&](const state::TransactionalId& id) {
    const std::optional<std::int64_t> changed = state.folded_by_ms(id.changed);
    if (!changed || state.clock_ms() - *changed < expiration_ms()) return false;
    command.ids.push_back({id.current.id.value, narrow<std::int64_t>(id.changed.value)});
    return command.ids.size() < kItemsPerCommandMax;
  });
  if (command.ids.empty()) co_return false;
  co_await context_.pacer.take(0);
  auto outcome = co_await context_.proposer.propose(make_proposal(command),
                                                    context_.loop.now() + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "forgetting transactional ids");
  const auto expired =
      std::ranges::count(outcome->items, api::Refusal::none, &state::ItemOutcome::refusal);
  expired_.add(static_cast<std::uint64_t>(expired));
  co_return expired > 0;
}

}  // namespace weir::engine
