// Batches as a compaction leaves them.
//
// A batch keeps its base offset, its last offset, its producer and its sequences, whatever is taken
// out of it, so that sequences and offsets of what remains stay valid (Kafka does the same). The
// records that remain are copied as they are encoded, but for the time where its base changes.
//
// Tests: pass_test.cc.
#pragma once

#include <vector>

#include "base/bytes.h"
#include "base/time.h"
#include "record/batch_view.h"
#include "record/reader.h"

namespace weir::compaction {

/// Records of one batch, in their order, as views into the reader that gave them. A RecordView
/// each would take fifteen times the memory of small records.
struct KeptRecords {
  void add(const record::RecordView& record);

  /// Runs of encoded records; neighbouring records share a run.
  std::vector<Bytes> runs;
  std::size_t bytes = 0;
  std::int32_t count = 0;
  WallMillis max_timestamp{record::no_timestamp};
};

/// Rebuilds `batch` with only the kept records, of which there must be at least one. Errors:
/// too_large.
Result<Buffer> keep_records(const record::BatchView& batch, const KeptRecords& kept);
/// Like `keep_records`, and also sets the time when tombstones or the marker may go (KIP-534).
Result<Buffer> keep_records_until(const record::BatchView& batch, const KeptRecords& kept,
                                  WallMillis horizon);
/// Returns `batch` without records: what is left of a producer's last batch.
Buffer empty_batch(const record::BatchView& batch);
struct Closing {
  Offset last;
  LeaderEpoch epoch;
  WallMillis timestamp{record::no_timestamp};
};
/// Makes an empty batch at `last`, so that readers get past offsets of which nothing is left. Its
/// timestamp says how old the range is.
Buffer closing_batch(const Closing& closing);

}  // namespace weir::compaction
