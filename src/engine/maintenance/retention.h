// Retention: which offset a partition should begin at, by its topic's settings. Pure.
//
// A span is old when all of its records are (span_age.h). Whole spans go, from the start, as long
// as they are old or the partition holds more than its bytes without them.
//
// The date of a commit may be too early: the mark behind it can hold a reading that a quiet broker
// told long before, or one that waited through an outage. So a span that has no other date goes
// only when this broker has watched it grow old (retention_watch.h), or an hour after its time.
// Tested in plans_test.cc.
#pragma once

#include <optional>

#include "api/topic_settings.h"
#include "state/state.h"

namespace weir::engine {

/// Returns the partition's new start, if it should move. This broker saw all offsets before
/// `watched_end` at least one retention time ago.
std::optional<Offset> retained_start(const state::State& state, const api::PartitionRef& at,
                                     const api::TopicSettings& rules,
                                     Offset watched_end = Offset(INT64_MAX));

/// Whether the age of the first span is known only from its commit.
bool needs_watching(const state::State& state, const api::PartitionRef& at,
                    const api::TopicSettings& rules);

/// Whether the span that holds `from` is old at `now`, but not yet by the cluster's clock.
bool waits_for_clock(const state::State& state, const api::PartitionRef& at, Offset from,
                     const api::TopicSettings& rules, WallMillis now);

}  // namespace weir::engine
