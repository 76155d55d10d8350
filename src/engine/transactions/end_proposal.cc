#include "engine/transactions/end_proposal.h"

#include <algorithm>
#include <vector>

#include "base/narrow.h"
#include "record/marker.h"

namespace weir::engine {

namespace {

record::Marker marker_of(const Ending& ending) {
  // Only the first protocol keeps its epoch. The new one fences the old one for every reader.
  const int raise = ending.by == state::EndedBy::first_protocol ? 0 : 1;
  return {.type = ending.outcome == api::TransactionState::committed ? record::MarkerType::commit
                                                                     : record::MarkerType::abort,
          .producer_id = ending.pair.id,
          .producer_epoch = ProducerEpoch(narrow<std::int16_t>(ending.pair.epoch.value + raise))};
}

/// Appends the markers to `bytes`, and returns their spans.
std::vector<state::NewSpan> write_markers(const state::State& state, const Ending& ending,
                                          WallMillis now, std::vector<std::byte>& bytes) {
  std::vector<state::NewSpan> spans;
  record::Marker marker = marker_of(ending);
  for (const api::OpenPartition& open : state.open_partitions(ending.pair.id)) {
    const std::int64_t youngest = state.partition(open.at).value().max_timestamp_ms;
    marker.timestamp = youngest < 0 ? now : std::min(now, WallMillis(youngest));
    const SharedBytes batch = record::build_marker(marker);
    bytes.insert(bytes.end(), batch.view().begin(), batch.view().end());
    spans.push_back({.at = open.at,
                     .bytes = narrow<std::uint32_t>(batch.size()),
                     .records = 1,
                     .batches = 1,
                     .max_timestamp_ms = marker.timestamp.value});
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
    const std::vector<state::NewSpan> spans = write_markers(state, ending, now, bytes);
    if (!spans.empty()) {
      command.columns = state::encode_spans(spans);
      proposal.inline_data.append(SharedBytes::copy_of(bytes));
    }
  }
  proposal.inline_spans = std::move(command);
  return proposal;
}

}  // namespace weir::engine
