#include "engine/produce/transaction_growth.h"

#include <map>
#include <utility>

#include "state/transactions/transaction_table.h"

namespace weir::engine {

namespace {

using Pair = std::pair<ProducerId, ProducerEpoch>;

bool is_transactional(const state::NewSpan& span) {
  return span.run && span.run->transaction != state::kNoTransaction;
}

}  // namespace

std::set<ProducerId> overgrown_transactions(const state::State& state,
                                            std::span<const PlannedObject* const> before,
                                            const PlannedObject& object,
                                            std::size_t partitions_max) {
  std::size_t all = state.counts().open_partitions + object.spans.size();
  for (const PlannedObject* earlier : before) all += earlier->spans.size();
  if (all <= partitions_max) return {};

  std::map<Pair, std::set<api::PartitionRef>> written;
  for (const PlannedSpan& planned : object.spans)
    if (const state::NewSpan& span = planned.span; is_transactional(span))
      written[{span.run->producer, span.run->epoch}].insert(span.at);
  for (const PlannedObject* earlier : before) {
    for (const PlannedSpan& planned : earlier->spans) {
      if (!is_transactional(planned.span)) continue;
      const auto known = written.find({planned.span.run->producer, planned.span.run->epoch});
      if (known != written.end()) known->second.insert(planned.span.at);
    }
  }
  std::set<ProducerId> overgrown;
  for (const auto& [pair, partitions] : written) {
    std::size_t count = partitions.size();
    // With another epoch, the spans do not join the transaction that is open in this state.
    const state::TransactionalId* id = state.transactions().find(pair.first);
    if (id != nullptr && id->current.epoch == pair.second)
      for (const api::OpenPartition& open : state.open_partitions(pair.first))
        count += partitions.contains(open.at) ? 0 : 1;
    if (count > partitions_max) overgrown.insert(pair.first);
  }
  return overgrown;
}

}  // namespace weir::engine
