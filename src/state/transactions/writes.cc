#include "state/transactions/writes.h"

#include <limits>

namespace weir::state {

using api::Refusal;

Refusal judge_write(const Tables& tables, api::ProducerPair pair, std::uint64_t transaction) {
  const TransactionTable& ids = tables.transactions;
  const TransactionalId* id = ids.find(pair.id);
  if (id == nullptr) return Refusal::unknown_transactional_id;
  if (id->current.epoch != pair.epoch) return Refusal::invalid_producer_epoch;
  if (transaction != kAnyTransaction) {
    const bool is_its = id->open && transaction == transaction_begun_at(id->began);
    return is_its ? Refusal::none : Refusal::not_in_transaction;
  }
  return id->open || ids.open_count() < ids.open_max ? Refusal::none
                                                     : Refusal::transaction_too_large;
}

Refusal judge_run(const Tables& tables, Slot partition, const ProducerRun& run) {
  const OpenPartitions& open = tables.open_partitions;
  if (run.transaction == kNoTransaction) {
    const TransactionalId* id = tables.transactions.find(run.producer);
    if (id == nullptr) return Refusal::none;
    if (id->current.epoch != run.epoch) return Refusal::invalid_producer_epoch;
    return open.first_of(run.producer, partition) ? Refusal::invalid_transaction_state
                                                  : Refusal::none;
  }
  const Refusal refusal = judge_write(tables, {run.producer, run.epoch}, run.transaction);
  if (refusal != Refusal::none || open.first_of(run.producer, partition)) return refusal;
  const bool fits =
      open.count() < open.rows_max && open.count_of(run.producer) < open.rows_per_producer_max;
  return fits ? Refusal::none : Refusal::transaction_too_large;
}

void ensure_open(FoldContext& context, ProducerId producer) {
  TransactionTable& ids = context.tables.transactions;
  const TransactionalId& found = *ids.find(producer);
  if (found.open) return;
  ids.edit(context.ledger(), found, [&](TransactionalId& id) {
    id.open = true;
    id.began = id.changed = context.position();
    id.began_ms = context.entry.header.wall.value;
  });
}

void note_run(FoldContext& context, Slot partition, ProducerId producer, Offset base) {
  ensure_open(context, producer);
  Tables& tables = context.tables;
  // A later run of the transaction finds its row there, and changes nothing.
  tables.open_partitions.add(context.ledger(), partition,
                             {{tables.partitions[partition].ref(), base}, producer});
}

std::optional<api::ProducerPair> take_next_pair(Tables& tables, api::ProducerPair pair) {
  if (pair.is_set() && pair.epoch.value < kTransactionEpochMax)
    return api::ProducerPair{pair.id, ProducerEpoch(narrow<std::int16_t>(pair.epoch.value + 1))};
  const std::int64_t fresh = tables.meta->next_producer_id;
  if (fresh == std::numeric_limits<std::int64_t>::max()) return std::nullopt;
  tables.edit_meta([](MetaValues& meta) { ++meta.next_producer_id; });
  return api::ProducerPair{ProducerId(fresh), ProducerEpoch(0)};
}

}  // namespace weir::state
