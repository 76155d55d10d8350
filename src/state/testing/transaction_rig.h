// TransactionRig: a cluster of level 2 with one topic, and the commands of transactions as a broker
// with a fresh state would make them.
#pragma once

#include <string>
#include <vector>

#include "base/narrow.h"
#include "state/commands/append_spans.h"
#include "state/commands/begin_transaction.h"
#include "state/commands/commit_offsets.h"
#include "state/commands/end_transaction.h"
#include "state/commands/init_transactional_id.h"
#include "state/tables.h"
#include "state/testing/log_builder.h"

namespace weir::state::testing {

class TransactionRig {
 public:
  using Pair = api::ProducerPair;
  static constexpr std::uint32_t kMarkerBytes = 78;

  explicit TransactionRig(std::int32_t partitions = 3)
      : topic(cluster.add_topic("t", partitions)) {}

  Cluster cluster{kLevel2};
  TopicId topic;
  /// The commands are about this transactional id.
  std::string name = "id";

  State& state() { return cluster.state(); }
  const TransactionalId& id() { return *state().transactions().find(name); }
  api::PartitionRef at(std::int32_t partition) const { return {topic, PartitionIndex(partition)}; }
  api::PartitionInfo info(std::int32_t partition) {
    return state().partition(at(partition)).value();
  }
  static Pair pair_in(const CommandOutcome& outcome) {
    if (outcome.refusal != api::Refusal::none) return {};
    return {ProducerId(outcome.items.at(0).value),
            ProducerEpoch(narrow<std::int16_t>(outcome.items.at(1).value))};
  }

  command::InitTransactionalId init_command(Pair pair = {}) {
    const TransactionalId* known = state().transactions().find(name);
    return {name, pair.id.value, pair.epoch.value, 60'000, known ? number_of(known->opened) : -1};
  }
  Pair init(Pair pair = {}) { return pair_in(cluster.propose(init_command(pair))); }

  command::BeginTransaction begin_command(Pair pair) {
    return {name, pair.id.value, pair.epoch.value, began()};
  }
  /// Begins a transaction of the first protocol, and returns its number.
  std::uint64_t begin(Pair pair) {
    cluster.propose(begin_command(pair));
    return transaction_begun_at(id().began);
  }

  ItemOutcome append(const std::vector<NewSpan>& spans) {
    std::size_t bytes = 0;
    for (const NewSpan& span : spans) bytes += span.bytes;
    const command::AppendSpans command{.columns = encode_spans(spans),
                                       .transactions = encode_transactions(spans)};
    return cluster.propose_encoded(encoded(command), filler(bytes)).items.back();
  }
  /// Appends one record.
  ItemOutcome write(Pair pair, std::int32_t partition, std::int32_t sequence = 0,
                    std::uint64_t transaction = kAnyTransaction) {
    return append(
        {run_span(topic, partition, 1, {pair.id, pair.epoch, sequence, false, transaction})});
  }

  command::CommitOffsets offset_command(Pair pair, std::int64_t offset,
                                        const std::string& group = "g") const {
    return {.group_id = group,
            .generation = -1,
            .topics = {{topic, {{0, offset, -1, "m"}}}},
            .transaction = pair.is_set() ? 1 : 0,
            .producer_id = pair.id.value,
            .producer_epoch = pair.epoch.value};
  }

  command::EndTransaction end_command(Pair pair, bool commit,
                                      EndedBy by = EndedBy::second_protocol) {
    std::vector<NewSpan> markers;
    for (const api::OpenPartition& open : state().open_partitions(pair.id))
      markers.push_back({.at = open.at, .bytes = kMarkerBytes, .records = 1, .batches = 1});
    return {.transactional_id = name,
            .producer_id = pair.id.value,
            .producer_epoch = pair.epoch.value,
            .guard_began = began(),
            .commit = commit,
            .ended_by = std::to_underlying(by),
            .columns = markers.empty() ? SharedBytes() : encode_spans(markers)};
  }
  CommandOutcome end(const command::EndTransaction& command) {
    std::vector<NewSpan> markers;
    decode_spans(command.columns.view(), markers);
    return cluster.propose_encoded(encoded(command), filler(markers.size() * kMarkerBytes));
  }
  CommandOutcome end(Pair pair, bool commit, EndedBy by = EndedBy::second_protocol) {
    return end(end_command(pair, commit, by));
  }

  bool loads_alike() {
    Result<State> loaded = through_snapshot(state());
    return loaded && loaded->digest() == state().digest();
  }

 private:
  static std::int64_t number_of(Position position) { return narrow<std::int64_t>(position.value); }
  std::int64_t began() {
    const TransactionalId* known = state().transactions().find(name);
    return known ? number_of(known->began) : 0;
  }
};

}  // namespace weir::state::testing
