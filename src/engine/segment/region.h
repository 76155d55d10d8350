// Region: the steps from the stored bytes of a span to batches that a consumer may see. Pure.
//
// A region is found in its object, restored if it is stored compressed, verified batch by batch,
// and stamped. Errors are `corrupt` unless a function says otherwise, and do not name the object.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/segment/read_plan.h"
#include "engine/segment/segment.h"
#include "state/entry.h"

namespace weir::engine {

/// One region as the footer describes it, without what only audits need.
struct KnownRegion {
  api::PartitionRef at;
  std::uint32_t first_byte = 0;
  std::uint32_t bytes = 0;
  std::uint32_t crc32c = 0;
  std::int64_t records = 0;
  std::int64_t max_timestamp_ms = -1;
  std::uint32_t raw_bytes = 0;
  RegionTransform transform = RegionTransform::none;
};

/// Checks that a header is that of the segment which the log means. Errors: also unsupported.
Result<void> check_header(const state::State& state, const state::ObjectRef& segment,
                          const SegmentHeader& header);
std::vector<KnownRegion> known_regions(const SegmentView& segment);
/// Returns the region at the span's place, if the footer says of it what the log says. The
/// partition is compared if `at` is given.
Result<KnownRegion> find_region(const std::vector<KnownRegion>& regions,
                                const state::SpanInfo& span,
                                std::optional<api::PartitionRef> at = std::nullopt);
Result<void> check_checksum(Bytes stored, const KnownRegion& region);

/// Returns the records that an entry holds. Errors: also not_found, if it is not the entry that
/// `object` means.
Result<SharedBytes> inline_data(const state::EntryView& entry, const state::ObjectRef& object);
/// Returns `range` of an object, out of `bytes` that were read from its byte `begin` on. No copy.
Result<SharedBytes> slice_region(const SharedBytes& bytes, ByteRange range,
                                 std::uint64_t begin = 0);

/// What the log or a footer says that a region holds.
struct RegionClaim {
  std::int64_t records = 0;
  /// The first offset, if the batches were stamped before they were stored.
  std::optional<Offset> final_base = std::nullopt;
  RegionTransform transform = RegionTransform::none;
  std::uint32_t raw_bytes = 0;
};
/// Restores the batches, and checks their CRC32C and that they cover the claimed offsets. Leaves
/// `stored` unchanged. Errors: also unsupported, for a transform of a later program.
Result<SharedBytes> verified_batches(SharedBytes stored, const RegionClaim& claim);
/// Restores, verifies and stamps the batches of a span. They are stamped in place, so nobody else
/// may hold the bytes of `owned`. Without a `region` they are taken to be uncompressed.
Result<SharedBytes> final_batches(SharedBytes owned, const state::SpanInfo& span,
                                  const KnownRegion& region = {});
/// Returns the final batches as a copy, for a rewrite. This asks for no more proof than it takes
/// to trust every byte that is kept, so most regions pass even if `footer` is null.
Result<SharedBytes> copy_final_batches(Bytes stored, const state::SpanInfo& span,
                                       const std::vector<KnownRegion>* footer);

}  // namespace weir::engine
