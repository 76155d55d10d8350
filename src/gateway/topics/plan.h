// What the state must do to agree with the streams of one topic. Pure.
//
// A topic is not known by the creation time of its stream alone, because nats-server 2.9 changes
// that time at some restarts. Tests: gateway/topics_test.cc.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "gateway/topics/layout.h"

namespace weir::gateway {

/// The streams that were found, by partition.
using Streams = std::map<std::int32_t, nats::StreamInfo>;

/// What the state said of a topic before its streams were looked at.
struct KnownTopic {
  /// The id is nil if the state lacks the topic.
  TopicId id;
  std::int32_t partitions = 0;
  /// This is the value of kCreationConfig, or empty.
  std::string creation = {};
  /// This gateway last saw the stream of partition 0 with this creation time.
  std::optional<nats::UnixNanos> created = {};
  /// Since then, the server has announced that the stream was deleted.
  bool deletion_heard = false;
};

struct Plan {
  enum class Step : std::uint8_t { none, add, remove, grow, shrink };
  Step step = Step::none;
  std::int32_t partitions = 0;
};

/// Returns the mark of partition 0, which is empty if weir has not created the topic.
inline Mark mark_of(const nats::StreamInfo& stream) {
  return parse_mark(stream.config.description).value_or(Mark());
}

/// Whether another creation than `ours` has made the stream, and nothing was ever written to it.
inline bool is_left_over(const nats::StreamInfo& stream, Nonce ours) {
  const std::optional<Mark> mark = parse_mark(stream.config.description);
  return mark && mark->creation != ours && stream.state.last == 0;
}

/// Makes a stream that is left over like the others of the topic whose partition 0 is `first`.
inline void adopt_left_over(nats::StreamInfo& stream, const nats::StreamInfo& first) {
  const Nonce ours = mark_of(first).creation;
  if (!is_left_over(stream, ours)) return;
  stream.config.description = encode_mark({ours});
  stream.config.max_age = first.config.max_age;
  stream.config.max_bytes = first.config.max_bytes;
  stream.config.replicas = first.config.replicas;
}

/// Returns the first partition from `from` on that is not the topic's. Partition 0 must be there.
inline std::int32_t count_partitions(const Streams& streams, std::int32_t from) {
  const Mark mark = mark_of(streams.at(0));
  for (;; ++from) {
    const auto found = streams.find(from);
    if (found == streams.end()) return from;
    if (from >= mark.partitions && is_left_over(found->second, mark.creation)) return from;
  }
}

/// `streams` has partition 0, the last known one and all that follow it without a gap. If the last
/// known one is missing, it has all below it too.
inline Plan plan_for(const KnownTopic& known, const Streams& streams) {
  using enum Plan::Step;
  const bool is_known = !known.id.is_nil();
  if (!streams.contains(0)) return {is_known ? remove : none};
  if (!is_known) return {add, count_partitions(streams, 1)};

  const nats::StreamInfo& first = streams.at(0);
  const Nonce creation = mark_of(first).creation;
  const bool is_short = !streams.contains(known.partitions - 1);
  const bool made_anew = creation.is_nil() ? known.created && known.created != first.created &&
                                                 (known.deletion_heard || is_short)
                                           : creation.hex() != known.creation;
  if (made_anew) return {remove};
  if (!is_short) {
    const std::int32_t count = count_partitions(streams, known.partitions);
    return {count > known.partitions ? grow : none, count};
  }
  // To shrink to a gap would hide the records behind it.
  const std::int32_t count = count_partitions(streams, 1);
  const auto behind = streams.lower_bound(count);
  if (behind != streams.end() && behind->first < known.partitions) return {};
  return {shrink, count};
}

}  // namespace weir::gateway
