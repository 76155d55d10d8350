#include "engine/maintenance/retention.h"

#include "engine/maintenance/span_age.h"

namespace weir::engine {

namespace {
bool is_old(std::optional<std::int64_t> written, const api::TopicSettings& rules,
            std::int64_t now) {
  return rules.retention_ms >= 0 && written && now > *written &&
         now - *written > rules.retention_ms;
}
}  // namespace

bool needs_watching(const state::State& state, const api::PartitionRef& at,
                    const api::TopicSettings& rules) {
  if (!rules.remove_old || rules.retention_ms < 0) return false;
  bool needs = false;
  state.visit_spans(at, Offset(0), [&](const state::SpanInfo& span) {
    needs = is_dated_by_commit(span, written_ms(state, span));
    return false;
  });
  return needs;
}

bool waits_for_clock(const state::State& state, const api::PartitionRef& at, Offset from,
                     const api::TopicSettings& rules, WallMillis now) {
  if (!rules.remove_old || rules.retention_ms < 0) return false;
  bool old = false;
  state.visit_spans(at, from, [&](const state::SpanInfo& span) {
    old = is_old(written_ms(state, span), rules, now.value) &&
          !is_old(written_ms(state, span), rules, state.clock_ms());
    return false;
  });
  return old;
}

std::optional<Offset> retained_start(const state::State& state, const api::PartitionRef& at,
                                     const api::TopicSettings& rules, Offset watched_end) {
  if (!rules.remove_old) return std::nullopt;
  std::optional<api::PartitionInfo> info = state.partition(at);
  if (!info) return std::nullopt;
  std::int64_t now = state.clock_ms();
  std::uint64_t left = info->bytes;
  Offset start = info->start;
  state.visit_spans(at, info->start, [&](const state::SpanInfo& span) {
    const std::optional<std::int64_t> written = written_ms(state, span);
    const bool sure =
        !is_dated_by_commit(span, written) || span.base.value + span.records <= watched_end.value;
    bool old = is_old(written, rules, sure ? now : now - kMarkLagMs);
    bool too_much = rules.retention_bytes >= 0 && left >= span.bytes &&
                    left - span.bytes >= static_cast<std::uint64_t>(rules.retention_bytes);
    if (!old && !too_much) return false;
    left -= span.bytes;
    start = Offset(span.base.value + span.records);
    return true;
  });
  if (start <= info->start) return std::nullopt;
  return start;
}

}  // namespace weir::engine
