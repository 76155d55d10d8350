// How records and offsets join a transaction, and how a pair gives way to the next one. Private to
// this layer.
//
// A write names its transaction by a number (spans.h). It is judged before anything else about it,
// and begins a transaction of the second protocol only once all of it was accepted.
//
// Tests: transactions_test.cc and pending_offsets_test.cc.
#pragma once

#include <cstdint>
#include <optional>

#include "state/fold.h"

namespace weir::state {

/// Judges a write of `pair` to the transaction with this number, which is not kNoTransaction.
api::Refusal judge_write(const Tables& tables, api::ProducerPair pair, std::uint64_t transaction);
/// Judges a run, whether transactional or plain, by the transactions of its producer.
api::Refusal judge_run(const Tables& tables, Slot partition, const ProducerRun& run);

/// Opens a transaction of the producer, unless one is open. Requires that `judge_write` agreed.
void ensure_open(FoldContext& context, ProducerId producer);
/// Notes that a transactional run was placed at `base`.
void note_run(FoldContext& context, Slot partition, ProducerId producer, Offset base);

/// Takes the pair that follows `pair`, which may be unset: the next epoch, or else a new producer
/// id. Returns nothing if the cluster has run out of producer ids.
std::optional<api::ProducerPair> take_next_pair(Tables& tables, api::ProducerPair pair);

template <class Command>
api::ProducerPair pair_of(const Command& command) {
  return {ProducerId(command.producer_id), ProducerEpoch(command.producer_epoch)};
}

inline bool is_at(Position position, std::int64_t guard) {
  return guard >= 0 && position.value == static_cast<std::uint64_t>(guard);
}

/// A pair takes the first two items of an outcome.
inline void answer_pair(Verdict& verdict, api::ProducerPair pair) {
  verdict.item(api::Refusal::none, pair.id.value);
  verdict.item(api::Refusal::none, pair.epoch.value);
}

}  // namespace weir::state
