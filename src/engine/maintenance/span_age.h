// SpanAge: when the records of a span were written, as far as their age counts. Pure.
//
// One rule for retention and for compaction: a span is as old as its greatest timestamp, or as its
// commit if it has none, or one that lies more than a minute in the cluster's future. Timestamps
// are compared with the present, never with the commit: that may have been timed by a slow clock.
// From feature level 2 on, a span that is rewritten keeps the date that it had.
#pragma once

#include <cstdint>
#include <optional>

#include "state/state.h"

namespace weir::engine {

/// Returns the latest time at which the span can have been committed, if that is known yet.
std::optional<std::int64_t> committed_ms(const state::State& state, const state::SpanInfo& span);

/// Returns the time from which the span's age counts, if that is known yet.
std::optional<std::int64_t> written_ms(const state::State& state, const state::SpanInfo& span);

/// The date of a commit may be this much too early: twice the time that a quiet broker lets pass
/// between two readings of its clock.
inline constexpr std::int64_t kMarkLagMs = 3'600'000;

/// Whether `written`, which `written_ms` gave, is the date of a commit rather than a timestamp.
bool is_dated_by_commit(const state::SpanInfo& span, std::optional<std::int64_t> written);

/// What ReplaceSpans says of a span that takes the place of these offsets; -1 if its timestamps
/// tell its age, or nothing does yet.
std::int64_t date_to_carry(const state::State& state, const api::PartitionRef& at, Offset base,
                           Offset end);

}  // namespace weir::engine
