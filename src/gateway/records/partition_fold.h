// PartitionFold: what the messages of a partition's stream add up to. Pure.
//
// Whether a message is served depends on the messages before it and on nothing else, so all
// gateways agree (docs/formats/gateway-streams.md, "Misplaced messages"). The fold keeps the zones
// in which it met misplaced messages, so that a reader who begins in the middle agrees too.
//
// Tests: partition_fold_test.cc.
#pragma once

#include <vector>

#include "gateway/records/producer_memory.h"
#include "gateway/records/stream_message.h"

namespace weir::gateway {

/// A point between two messages, with all that is needed to judge the next one.
struct Place {
  /// The last message of weir settled everything before it, or it left copies owed.
  static constexpr nats::UnixNanos kAfterWeir = -1;
  static constexpr nats::UnixNanos kOwing = -2;

  nats::Sequence sequence = 0;
  Offset end{0};
  /// Messages of old gateways up to this time are misplaced whatever their offsets are, so that
  /// they do not overtake those that wait for a copy. It may be one of the two values above.
  nats::UnixNanos hold = 0;

  friend bool operator==(const Place&, const Place&) = default;
};

/// A zone begins and ends with a misplaced message. Only merged zones have served ones between.
struct Zone {
  Place before;
  Place after;

  friend bool operator==(const Zone&, const Zone&) = default;
};

/// These messages, but for foreign ones among them, wait for their copies.
struct OwedRun {
  nats::Sequence first = 0;
  nats::Sequence last = 0;

  friend bool operator==(const OwedRun&, const OwedRun&) = default;
};

enum class Verdict : std::uint8_t {
  foreign,
  served,
  misplaced,
  /// The message is misplaced, and too many others wait for their copies.
  given_up,
};

struct PartitionFold {
  Place place;
  /// No record below this offset is served.
  Offset start{0};
  /// Messages up to this one were there before weir. They have no zones and get no copies.
  nats::Sequence since = 0;
  /// The next append begins no lower than `floor`, once the fold has reached `floor_from`.
  Offset floor{0};
  nats::Sequence floor_from = 0;
  /// The stream is recognised by the last served message, which has this sequence and mark.
  nats::Sequence witness = 0;
  std::int64_t witness_mark = 0;

  /// The three values below cover the messages after this one.
  nats::Sequence timed_since = 0;
  std::int64_t max_timestamp_ms = -1;
  Offset max_timestamp_at{-1};
  /// No record is dated more than this after the time at which it was stored.
  std::int64_t lead_ms = 0;

  std::vector<OwedRun> owed;
  std::vector<Zone> zones;
  ProducerMemory producers;

  /// Folds the next message that exists.
  Verdict apply(const StreamMessage& message);
  /// Passes over the messages up to `through`, which are gone unread. Unless a message up to `last`
  /// shows where the partition stands, offsets jump.
  void lose(nats::Sequence through, nats::Sequence last);
  /// The stream begins at this message now.
  void drop_zones_before(nats::Sequence first);

  /// These two are the start and the end that clients see.
  Offset first_offset() const { return start >= place.end ? next_offset() : start; }
  Offset next_offset() const;

  const Zone* zone_of(nats::Sequence sequence) const;
  /// Moves a reader over the next message, which was folded before, and says whether it is served.
  /// The stream begins at `first`.
  bool serves(Place& reader, const StreamMessage& message, nats::Sequence first) const;

  friend bool operator==(const PartitionFold&, const PartitionFold&) = default;
};

}  // namespace weir::gateway
