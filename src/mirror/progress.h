// Progress: how far one partition has been copied, and its bytes in the journal.
//
// The target holds the source's records from before `position`, and they end at `end`. Runs of the
// map behind `end` are the plan: they were announced, and any first part of them may have arrived.
// The layout is that of docs/formats/mirror-journal.md.
//
// Tests: progress_test.cc.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "base/result.h"
#include "client/consumer.h"
#include "mirror/offset_map.h"

namespace weir::mirror {

/// The idempotent producer that writes a partition. Its sequence numbers follow from the offsets
/// that the records are to get, so the target takes each offset from it only once.
struct Author {
  /// This is -1 if a new producer is needed.
  ProducerId id{-1};
  ProducerEpoch epoch{0};
  /// The offset that has the sequence number 0.
  Offset origin{0};

  std::int32_t sequence_at(Offset target) const {
    return static_cast<std::int32_t>((target.value - origin.value) & INT32_MAX);
  }
  friend bool operator==(const Author&, const Author&) = default;
};

struct Progress {
  /// Each of these is a part of the topic's id, or 0 if its cluster has no ids.
  std::uint64_t source_topic = 0;
  std::uint64_t target_topic = 0;
  Offset position{0};
  Offset end{0};
  Author author = {};
  OffsetMap map = {};

  Offset planned_end() const;
  /// Notes that the plan has arrived up to this offset of the target.
  void confirm(Offset arrived);
  /// Returns the progress of a mirror in the opposite direction that has copied nothing yet.
  Progress reversed() const;
  /// Translates as OffsetMap does, but never beyond what has arrived.
  Translation translate(Offset source) const;
};

using ProgressTable = std::map<client::TopicPartition, Progress>;

/// Appends an entry with the runs from `from` on, which is an offset of the target.
void append_entry(std::vector<std::byte>& out, const client::TopicPartition& at,
                  const Progress& progress, Offset from);
/// Applies entries that stand back to back. Errors: corrupt, after which the table is useless.
Result<void> apply_entries(Bytes entries, ProgressTable& table);

}  // namespace weir::mirror
