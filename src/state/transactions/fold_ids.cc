// InitTransactionalId, BeginTransaction and ExpireTransactionalIds.
//
// A guard that does not hold means that the proposer's state was old. Its broker then makes a new
// command, but only if the client still waits. So a command that comes late changes nothing.
#include "state/commands/begin_transaction.h"
#include "state/commands/expire_transactional_ids.h"
#include "state/commands/init_transactional_id.h"
#include "state/fold.h"
#include "state/transactions/writes.h"

namespace weir::state {
namespace {

using api::Refusal;

void create(FoldContext& context, const command::InitTransactionalId& command, Verdict& verdict) {
  Tables& tables = context.tables;
  if (!tables.transactions.make_room(context.ledger(), command.transactional_id.size()))
    return verdict.refuse(Refusal::limit_reached);
  const std::optional<api::ProducerPair> pair = take_next_pair(tables, {});
  if (!pair) return verdict.refuse(Refusal::limit_reached);
  // A client that had a pair of an id that was forgotten may repeat its request.
  tables.transactions.add(context.ledger(), {.name = command.transactional_id,
                                             .current = *pair,
                                             .previous = pair_of(command),
                                             .timeout_ms = command.timeout_ms,
                                             .opened = context.position(),
                                             .changed = context.position()});
  answer_pair(verdict, *pair);
}

bool well_formed(const command::InitTransactionalId& command) {
  const api::ProducerPair pair = pair_of(command);
  return !command.transactional_id.empty() &&
         command.transactional_id.size() <= api::kTransactionalIdBytesMax &&
         command.timeout_ms > 0 &&
         (pair == api::ProducerPair() || (pair.is_set() && pair.epoch.value >= 0));
}

}  // namespace

void fold(FoldContext& context, const command::InitTransactionalId& command, Verdict& verdict) {
  if (!well_formed(command)) return verdict.refuse(Refusal::malformed);
  TransactionTable& ids = context.tables.transactions;
  const TransactionalId* known = ids.find(command.transactional_id);
  if (known == nullptr) return create(context, command, verdict);
  const api::ProducerPair pair = pair_of(command);
  if (pair.is_set() && pair != known->current) {
    if (pair != known->previous) return verdict.refuse(Refusal::invalid_producer_epoch);
    return answer_pair(verdict, known->current);
  }
  // Without this guard, a first attempt that hung at one broker would fence its own client.
  if (!pair.is_set() && !is_at(known->opened, command.guard_opened))
    return verdict.refuse(Refusal::guard_mismatch);
  // The proposer puts an EndTransaction in front of this command.
  if (known->open) return verdict.refuse(Refusal::guard_mismatch);
  const std::optional<api::ProducerPair> next = take_next_pair(context.tables, known->current);
  if (!next) return verdict.refuse(Refusal::limit_reached);
  ids.edit(context.ledger(), *known, [&](TransactionalId& id) {
    id.current = *next;
    id.previous = pair;
    id.timeout_ms = command.timeout_ms;
    id.outcome = api::TransactionState::empty;
    id.began_ms = -1;
    id.changed = context.position();
    if (!pair.is_set()) id.opened = context.position();
  });
  answer_pair(verdict, *next);
}

void fold(FoldContext& context, const command::BeginTransaction& command, Verdict& verdict) {
  const TransactionalId* id = context.tables.transactions.find(command.transactional_id);
  const api::ProducerPair pair = pair_of(command);
  if (const Refusal refusal = judge_pair(id, pair); refusal != Refusal::none)
    return verdict.refuse(refusal);
  if (id->open) return;
  if (!is_at(id->began, command.guard_began)) return verdict.refuse(Refusal::guard_mismatch);
  if (const Refusal refusal = judge_write(context.tables, pair, kAnyTransaction);
      refusal != Refusal::none)
    return verdict.refuse(refusal);
  ensure_open(context, pair.id);
}

void fold(FoldContext& context, const command::ExpireTransactionalIds& command, Verdict& verdict) {
  TransactionTable& ids = context.tables.transactions;
  for (const auto& item : command.ids) {
    const TransactionalId* id = ids.find(ProducerId(item.producer_id));
    if (id == nullptr) {
      verdict.item(Refusal::not_found);
    } else if (id->open || !is_at(id->changed, item.guard_changed)) {
      verdict.item(Refusal::guard_mismatch);
    } else {
      ids.remove(context.ledger(), *id);
      verdict.item(Refusal::none);
    }
  }
}

}  // namespace weir::state
