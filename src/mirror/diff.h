// The diff: compares the committed records that two clusters held when it began.
//
// Both may be written to meanwhile. A record that one side lacks is waited for, as long as that
// side is seen to catch up. Both clusters live on one loop, and they and the observer outlive the
// task.
//
// Tests: diff_test.cc, tests/migrate.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "client/consumer.h"
#include "mirror/comparison.h"
#include "mirror/mirror.h"

namespace weir::mirror {

struct DiffOptions {
  Selection topics = {};
  bool timestamps = true;
  bool order = true;
  /// One side was restored from a backup of the other, so their topics may have the same ids.
  bool restored_copy = false;
  /// Waiting for a side ends when it has not been seen to catch up for this long.
  Duration wait = 5s;
  /// So many records without a partner are remembered, in all partitions together.
  std::size_t window = 250'000;
  /// The comparison fails when faults have held it up for this long.
  std::optional<Duration> patience = {};
};

struct DiffSummary {
  std::size_t topics = 0;
  std::size_t partitions = 0;
  std::uint64_t records_read = 0;
  ComparisonCounts counts = {};
  /// Records were judged early because the window was full, so their partners may have come later.
  bool overflowed = false;
};

class DiffObserver {
 public:
  virtual ~DiffObserver() = default;
  /// Tells of a topic whose numbers of partitions differ; 0 means that a side lacks it.
  virtual void topic_differs(const std::string& topic, std::array<std::int32_t, 2> partitions) = 0;
  virtual void record_differs(const client::TopicPartition& at, const Finding& finding) = 0;
  /// Tells how many of its oldest records a side has deleted that the other still holds.
  virtual void records_deleted(const client::TopicPartition& at, std::size_t side,
                               std::uint64_t count) = 0;
  /// This is called after each round of fetches.
  virtual void report(const DiffSummary& so_far) = 0;
};

/// A is the source of the pair. Errors: not_found (the selection, or a part of it, fits no topic
/// of either side), invalid_argument (the sides are one cluster), and what a cluster refuses or
/// does not answer in time (see side.h).
rt::Task<Result<DiffSummary>> run_diff(ClusterPair clusters, DiffOptions options,
                                       DiffObserver& observer);

}  // namespace weir::mirror
