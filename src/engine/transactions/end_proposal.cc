#include "engine/transactions/end_proposal.h"

#include <algorithm>
#include <vector>

#include "base/narrow.h"
#include "engine/segment/marker_region.h"

namespace weir::engine {

namespace {

/// Appends the markers to `bytes`, and returns their spans.
std::vector<state::NewSpan> write_markers(const state::State& state,
                                          const state::command::EndTransaction& command,
                                          WallMillis now, std::vector<std::byte>& bytes) {
  std::vector<state::NewSpan> spans;
  for (const api::OpenPartition& open : state.open_partitions(ProducerId(command.producer_id))) {
    const std::int64_t youngest = state.partition(open.at).value().max_timestamp_ms;
    const WallMillis timestamp = youngest < 0 ? now : std::min(now, WallMillis(youngest));
    const SharedBytes batch = marker_of(command, timestamp);
    bytes.insert(bytes.end(), batch.view().begin(), batch.view().end());
    spans.push_back({.at = open.at,
                     .bytes = narrow<std::uint32_t>(batch.size()),
                     .records = 1,
                     .batches = 1,
                     .max_timestamp_ms = timestamp.value});
  }
  return spans;
}

}  // namespace

Proposal end_proposal(const state::State& state, const Ending& ending, WallMillis now) {
  state::command::EndTransaction command;
  command.transactional_id = ending.id;
  command.producer_id = ending.pair.id.value;
  command.producer_epoch = ending.pair.epoch.value;
  command.commit = ending.outcome == api::TransactionState::committed;
  command.ended_by = std::to_underlying(ending.by);
  Proposal proposal{.type = state::command::EndTransaction::kType,
                    .dies_with_incarnation = true,
                    .dies_at_deadline = true};
  const state::TransactionalId* id = state.transactions().find(ending.id);
  if (id != nullptr) command.guard_began = narrow<std::int64_t>(id->began.value);
  if (id != nullptr && id->current == ending.pair) {
    std::vector<std::byte> bytes;
    const std::vector<state::NewSpan> spans = write_markers(state, command, now, bytes);
    if (!spans.empty()) {
      command.columns = state::encode_spans(spans);
      proposal.inline_data.append(SharedBytes::copy_of(bytes));
    }
  }
  proposal.inline_spans = std::move(command);
  return proposal;
}

}  // namespace weir::engine
