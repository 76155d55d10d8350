#include "engine/fetch/marker_cache.h"

#include <utility>
#include <vector>

#include "base/narrow.h"
#include "engine/segment/marker_region.h"
#include "engine/segment/stamp.h"
#include "serial/reader.h"

namespace weir::engine {

namespace {

/// In the outcome, the producer id and the epoch come before the markers.
constexpr std::size_t kFirstMarkerItem = 2;
/// Decoding copies the transactional id, and nothing else.
constexpr std::size_t kDecodedBytesMax = 1u << 20;

void cache_markers_of(const state::State& state, const state::EntryHeader& header,
                      const SharedBytes& body, const state::CommandOutcome& outcome, Cache& cache) {
  state::command::EndTransaction command;
  serial::Reader reader(body, kDecodedBytesMax);
  std::vector<state::NewSpan> spans;
  if (!decode(command, reader, narrow<std::int16_t>(header.level.value)) ||
      !state::decode_spans(command.columns.view(), spans) ||
      outcome.items.size() != kFirstMarkerItem + spans.size())
    return;
  for (std::size_t i = 0; i < spans.size(); ++i) {
    const state::ItemOutcome& item = outcome.items[kFirstMarkerItem + i];
    if (item.refusal != api::Refusal::none) continue;
    state.visit_spans(spans[i].at, Offset(item.value), [&](const state::SpanInfo& placed) {
      // A later command of the same entry may have deleted the span.
      if (placed.base.value != item.value || !placed.object.is_inline) return false;
      Buffer marker = marker_of(command, WallMillis(placed.max_timestamp_ms));
      stamp_region(marker.data(), placed.base, placed.epoch);
      cache.insert(RegionKey::of(placed), SharedBytes(std::move(marker)), Cache::Age::tail);
      return false;
    });
  }
}

}  // namespace

void cache_markers(const state::State& state, const state::EntryView& entry,
                   const state::Folded& folded, Cache& cache) {
  std::size_t next = 0;
  for (const state::CommandGroup& group : entry.groups)
    for (const state::EncodedCommand& command : group.commands) {
      const state::CommandOutcome& outcome = folded.outcomes[next++];
      if (command.type == state::command::EndTransaction::kType &&
          outcome.status == state::CommandStatus::applied)
        cache_markers_of(state, entry.header, command.body, outcome, cache);
    }
}

}  // namespace weir::engine
