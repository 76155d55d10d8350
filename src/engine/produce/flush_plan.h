// Flush plan: how the batches of one flush become spans, segments and commands. Pure.
//
// Batches are grouped by partition, in the order of arrival. A span is as long as it can be:
// batches without a producer join; batches of one producer join while their sequences are
// consecutive (a run). What fits goes inline; else the spans are cut, between partitions, into
// segments of the target size.
#pragma once

#include <optional>
#include <vector>

#include "engine/produce/produce_call.h"
#include "state/spans.h"

namespace weir::engine {

struct PlannedSpan {
  state::NewSpan span;
  std::vector<QueuedBatch> batches;
  /// If the batches were compressed for storage, these bytes are stored in their place, and
  /// `span.bytes` is their length.
  std::optional<SharedBytes> compressed = std::nullopt;
};

/// An object holds the spans of one AppendSpans command.
struct PlannedObject {
  std::vector<PlannedSpan> spans;
  /// The size counts the batches as they were produced, before any compression for storage.
  std::size_t bytes = 0;
};

struct FlushLimits {
  /// A flush of at most this many bytes is one inline object.
  std::size_t inline_bytes = 0;
  std::size_t segment_bytes = 0;
  std::size_t spans_max = 0;
};

struct FlushPlan {
  bool is_inline = false;
  std::vector<PlannedObject> objects;
};

FlushPlan plan_flush(std::vector<QueuedBatch> batches, const FlushLimits& limits);

/// Returns the size, as produced, at which to cut a flush for a store that charges for requests.
/// `stored_share` of its bytes will be left after compression. It is one segment up to `target`
/// stored bytes, then two of up to four times that, then as many of those as it takes: two small
/// uploads side by side are faster than one, and three are dearer but no faster.
std::size_t paid_segment_bytes(std::size_t flush_bytes, double stored_share, std::size_t target);

/// Returns the sequence that follows `records` records from `first`: 2^31-1 is followed by 0.
std::int32_t sequence_after(std::int32_t first, std::int32_t records);

}  // namespace weir::engine
