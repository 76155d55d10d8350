// Commands about spans that the fold would accept now, for tests to vary.
#pragma once

#include <vector>

#include "base/narrow.h"
#include "state/commands/append_spans.h"
#include "state/commands/replace_spans.h"
#include "state/state.h"

namespace weir::state::testing {

/// Builds a command that appends the spans from a new segment.
inline command::AppendSpans in_segment(const State& state, const std::vector<NewSpan>& spans) {
  command::AppendSpans command;
  command.segment_born_position = narrow<std::int64_t>(state.position().value().value);
  command.segment_counter = 0;
  for (const NewSpan& span : spans) command.segment_bytes += span.bytes;
  command.columns = encode_spans(spans);
  return command;
}

/// Builds a command that replaces all spans of a partition, from offset 0 on, by one.
inline command::ReplaceSpans rewrite_of(const State& state, api::PartitionRef at) {
  const api::PartitionInfo info = state.partition(at).value();
  const Hash128 seen = state.spans_digest(at, Offset(0), info.end).value();
  command::ReplaceSpans command;
  command.segment_born_position = narrow<std::int64_t>(state.position().value().value);
  command.segment_bytes = 100;
  command.runs.push_back({.topic_id = at.topic,
                          .partition = at.partition.value,
                          .end_offset = info.end.value,
                          .old_digest_low = static_cast<std::int64_t>(seen.low),
                          .old_digest_high = static_cast<std::int64_t>(seen.high),
                          .spans = {{info.end.value, 100, info.max_timestamp_ms}}});
  return command;
}

}  // namespace weir::state::testing
