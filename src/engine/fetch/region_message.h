// The messages with which a broker asks the holder of its zone for a region. Pure.
//
// A question names a span and no object or range, so a holder reads only what its own state names.
// docs/formats/peer-link.md is the page. Errors of decoding: corrupt.
#pragma once

#include "base/bytes.h"
#include "base/result.h"
#include "engine/segment/region.h"

namespace weir::engine {

struct RegionQuestion {
  api::PartitionRef at;
  Offset base;
  /// The asker has folded the entries before this position, and one of them made the span.
  Position folded_below;

  friend bool operator==(const RegionQuestion&, const RegionQuestion&) = default;
};

/// A region as it lies in its object, and what the object says of it.
struct StoredRegion {
  KnownRegion known;
  SharedBytes bytes;
};

BytesChain encode_region_question(const RegionQuestion& question);
Result<RegionQuestion> decode_region_question(SharedBytes message);

/// The region's bytes are neither copied nor checked, in either direction.
BytesChain encode_region_answer(const StoredRegion& region);
Result<StoredRegion> decode_region_answer(SharedBytes message);

}  // namespace weir::engine
