#include "engine/maintenance/span_age.h"

#include <algorithm>

namespace weir::engine {

namespace {

/// How far the clocks of producers and brokers may differ.
constexpr std::int64_t kClockToleranceMs = 60'000;

bool has_usable_timestamp(const state::State& state, const state::SpanInfo& span) {
  return span.max_timestamp_ms >= 0 &&
         span.max_timestamp_ms - kClockToleranceMs <= state.clock_ms();
}

/// A timestamp that is near the present and far after its commit shows that the clock which dated
/// the commit was wrong, and that it may still be slow. The further the clock has come since, the
/// more of its error may be left.
bool refutes(const state::State& state, const state::SpanInfo& span, std::int64_t date) {
  constexpr std::int64_t kNearMs = 3'600'000;
  const std::int64_t near = std::max(kNearMs, state.clock_ms() / 8 - date / 8);
  return span.max_timestamp_ms >= 0 && span.max_timestamp_ms - near <= state.clock_ms() &&
         span.max_timestamp_ms - kNearMs > date;
}

}  // namespace

std::optional<std::int64_t> committed_ms(const state::State& state, const state::SpanInfo& span) {
  // The entry at which a segment was born may be much older than the segment.
  return state.folded_by_ms(span.object.is_inline ? span.object.position : span.object.born.next());
}

std::optional<std::int64_t> written_ms(const state::State& state, const state::SpanInfo& span) {
  const bool usable = has_usable_timestamp(state, span);
  if (usable && span.written_ms < 0) return span.max_timestamp_ms;
  std::optional<std::int64_t> date = committed_ms(state, span);
  // Marks of a clock that was ahead are put right later; a date that was carried over is not.
  if (span.written_ms >= 0) date = std::min(span.written_ms, date.value_or(span.written_ms));
  if (usable || (!date && span.max_timestamp_ms >= 0))
    return std::max(span.max_timestamp_ms, date.value_or(-1));
  if (date && refutes(state, span, *date)) return span.max_timestamp_ms;
  return date;
}

bool is_dated_by_commit(const state::SpanInfo& span, std::optional<std::int64_t> written) {
  return span.max_timestamp_ms < 0 || written < span.max_timestamp_ms;
}

std::int64_t date_to_carry(const state::State& state, const api::PartitionRef& at, Offset base,
                           Offset end) {
  bool needed = false;
  bool known = true;
  std::int64_t youngest = -1;
  state.visit_spans(at, base, [&](const state::SpanInfo& span) {
    if (span.base >= end) return false;
    needed |= span.written_ms >= 0 || !has_usable_timestamp(state, span);
    const std::optional<std::int64_t> written = written_ms(state, span);
    known = written.has_value();
    youngest = std::max(youngest, written.value_or(-1));
    return known;
  });
  return needed && known ? youngest : -1;
}

}  // namespace weir::engine
