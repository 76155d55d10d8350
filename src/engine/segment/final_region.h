// FinalRegion: what a merged region says about itself, so that it can be read, searched and rebuilt
// without the log: its offsets, its leader epochs, and a sparse index of offsets and times.
//
// The batches of such a region hold final base offsets and leader epochs, rise, and lie within the
// span that covers them; between them offsets may be missing (key compaction). The last batch ends
// where the span ends, so a reader always gets past it. docs/formats/segment.md is the page.
// Tested in segment_golden_test.cc.
#pragma once

#include <cstdint>
#include <vector>

#include "base/bytes.h"
#include "base/ids.h"
#include "record/batch_view.h"
#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::engine {

struct FinalRegion {
  struct EpochStart {
    LeaderEpoch epoch;
    Offset from;
    friend bool operator==(const EpochStart&, const EpochStart&) = default;
  };
  /// A batch begins at `first_byte` of the region; nothing before it is younger than the index
  /// point's time.
  struct IndexPoint {
    Offset offset;
    std::uint32_t first_byte = 0;
    /// The greatest timestamp of the batches before this point.
    std::int64_t max_timestamp_ms = -1;
    friend bool operator==(const IndexPoint&, const IndexPoint&) = default;
  };

  /// The first offset that the region covers.
  Offset base;
  std::vector<EpochStart> epochs;
  std::vector<IndexPoint> index;

  friend bool operator==(const FinalRegion&, const FinalRegion&) = default;
};

/// Index points lie about this many bytes apart.
inline constexpr std::size_t kIndexEveryBytes = 64u << 10;

/// The greatest timestamp of a batch. Some clients leave it out of the header, and earlier versions
/// of weir stored such batches as they came; then the records are read.
std::int64_t latest_timestamp_ms(const record::BatchView& batch);

/// Collects the epochs and the index of a region whose batches are final.
FinalRegion describe_final_region(Bytes region, Offset base);

void write_final_region(serial::Writer& out, const FinalRegion& region);
/// Returns false if the description does not parse.
bool read_final_region(serial::Reader& in, FinalRegion& region);

}  // namespace weir::engine
