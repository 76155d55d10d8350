// EndTransaction: markers, offsets and the next epoch, all at one position or not at all.
//
// docs/transactions.md, "Ending a transaction", has the rules as a table. The outcome has the pair
// from now on, then one item for each marker: its offset, or `not_found` if it was not needed.
#include <algorithm>
#include <limits>

#include "state/commands/end_transaction.h"
#include "state/fold.h"
#include "state/partitions/span_source.h"
#include "state/transactions/writes.h"

namespace weir::state {
namespace {

using api::Refusal;
using api::TransactionState;
using command::EndTransaction;

EndedBy ender_of(const EndTransaction& command) { return static_cast<EndedBy>(command.ended_by); }

TransactionState outcome_of(const EndTransaction& command) {
  return command.commit ? TransactionState::committed : TransactionState::aborted;
}

/// Decodes the markers into `context.spans`. They are single records, sorted by partition.
bool decode_markers(FoldContext& context, const EndTransaction& command) {
  std::vector<NewSpan>& markers = context.spans;
  markers.clear();
  if (command.columns.size() == 0) return true;
  const auto is_marker = [](const NewSpan& span) { return span.records == 1 && !span.run; };
  return decode_spans(command.columns.view(), markers) && std::ranges::all_of(markers, is_marker) &&
         std::ranges::adjacent_find(markers, std::greater_equal(), &NewSpan::at) == markers.end();
}

/// Says what becomes of a command that does not end anything: `none` for a repetition, or the
/// refusal. Returns nothing if it does end a transaction, which in the second protocol may be an
/// abort of one that has not begun.
std::optional<Refusal> without_effect(const TransactionalId* id, const EndTransaction& command) {
  const api::ProducerPair pair = pair_of(command);
  const Refusal of_pair = judge_pair(id, pair);
  if (of_pair == Refusal::unknown_transactional_id) return of_pair;
  const bool fits = is_at(id->began, command.guard_began);
  const Refusal repeated =
      id->outcome == outcome_of(command) ? Refusal::none : Refusal::invalid_transaction_state;
  switch (ender_of(command)) {
    case EndedBy::broker:
      if (command.commit) return Refusal::malformed;
      if (of_pair != Refusal::none || !id->open) return Refusal::not_found;
      if (!fits) return Refusal::guard_mismatch;
      return std::nullopt;
    case EndedBy::first_protocol:
      if (of_pair != Refusal::none) return of_pair;
      if (!fits) return Refusal::guard_mismatch;
      if (!id->open) return repeated;
      return std::nullopt;
    case EndedBy::second_protocol:
      if (of_pair != Refusal::none) return pair == id->previous ? repeated : of_pair;
      if (!id->open && command.commit) return Refusal::invalid_transaction_state;
      return std::nullopt;
  }
  return Refusal::malformed;
}

Refusal check_markers(const FoldContext& context, ProducerId producer) {
  const Tables& tables = context.tables;
  std::size_t needed = 0;
  for (const NewSpan& marker : context.spans) {
    const Slot slot = tables.topics.partition_slot(marker.at);
    if (!tables.open_partitions.first_of(producer, slot)) continue;
    if (tables.partitions[slot].end().value == std::numeric_limits<std::int64_t>::max())
      return Refusal::limit_reached;
    ++needed;
  }
  // The proposer has not seen all records of the transaction yet.
  return needed == tables.open_partitions.count_of(producer) ? Refusal::none
                                                             : Refusal::guard_mismatch;
}

void place_markers(FoldContext& context, const EndTransaction& command, SpanSource& source,
                   Verdict& verdict) {
  Tables& tables = context.tables;
  const ProducerId producer(command.producer_id);
  for (const NewSpan& marker : context.spans) {
    const Slot slot = tables.topics.partition_slot(marker.at);
    const std::optional<Offset> first = tables.open_partitions.first_of(producer, slot);
    if (!first) {
      source.skip(marker);
      verdict.item(Refusal::not_found);
      continue;
    }
    const Offset offset = source.place(slot, marker);
    if (!command.commit)
      tables.aborted.add(context.ledger(), slot, {{producer, *first, offset}, marker.at});
    verdict.item(Refusal::none, offset.value);
  }
  source.close();
  tables.open_partitions.forget_producer(context.ledger(), producer);
}

void commit_offsets(FoldContext& context, ProducerId producer) {
  Tables& tables = context.tables;
  for (const PendingOffset* pending : tables.pending_offsets.list(producer)) {
    OffsetValues values = pending->values;
    values.committed_at = context.position();
    tables.offsets.set(context.ledger(), pending->group, pending->partition, pending->at,
                       std::move(values));
    tables.pending_offsets.forget_writes(context.ledger(), pending->group, pending->partition,
                                         pending->turn);
  }
}

}  // namespace

void fold(FoldContext& context, const EndTransaction& command, Verdict& verdict) {
  Tables& tables = context.tables;
  SpanSource source(context);
  if (!decode_markers(context, command) || !source.open_inline(command.inline_offset))
    return verdict.refuse(Refusal::malformed);
  const TransactionalId* known = tables.transactions.find(command.transactional_id);
  if (const std::optional<Refusal> answer = without_effect(known, command))
    return *answer == Refusal::none ? answer_pair(verdict, known->current)
                                    : verdict.refuse(*answer);
  const api::ProducerPair pair = known->current;
  if (const Refusal refusal = check_markers(context, pair.id); refusal != Refusal::none)
    return verdict.refuse(refusal);
  const bool keeps_pair = ender_of(command) == EndedBy::first_protocol;
  const std::optional<api::ProducerPair> next = keeps_pair ? pair : take_next_pair(tables, pair);
  if (!next) return verdict.refuse(Refusal::limit_reached);

  answer_pair(verdict, *next);
  place_markers(context, command, source, verdict);
  if (command.commit) commit_offsets(context, pair.id);
  tables.pending_offsets.forget_producer(context.ledger(), pair.id);
  // The old epoch is refused from now on, and the next one begins at sequence 0 everywhere.
  if (!keeps_pair) tables.producers.expire(context.ledger(), pair.id);
  tables.transactions.edit(context.ledger(), *known, [&](TransactionalId& id) {
    if (!keeps_pair) id.previous = pair;
    id.current = *next;
    id.open = false;
    id.outcome = outcome_of(command);
    id.changed = context.position();
  });
}

}  // namespace weir::state
