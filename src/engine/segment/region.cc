#include "engine/segment/region.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/narrow.h"
#include "codec/crc32c.h"
#include "engine/segment/region_transform.h"
#include "engine/segment/stamp.h"
#include "record/batch_view.h"
#include "state/partitions/object_table.h"

namespace weir::engine {

namespace {

std::unexpected<Error> corrupt(std::string what) {
  return fail(ErrorCode::corrupt, std::move(what));
}

std::unexpected<Error> corrupt_batch(std::size_t at, const std::string& what) {
  return corrupt("record batch at byte " + std::to_string(at) + " of the region " + what);
}

/// Final batches rise, may leave gaps, and end where the claim ends. Others are only counted.
Result<void> verify_batches(Bytes region, const RegionClaim& claim) {
  Offset reached = claim.final_base.value_or(Offset(0));
  const Offset end(reached.value + claim.records);
  for (record::BatchIterator batches(region);;) {
    const std::size_t at = batches.position();
    const auto next = batches.next();
    if (!next) return corrupt_batch(at, "is damaged");
    if (!*next) break;
    const record::BatchView& batch = **next;
    if (!batch.checksum_ok()) return corrupt_batch(at, "does not match its CRC32C");
    if (claim.final_base && (batch.base_offset() < reached || batch.last_offset() >= end))
      return corrupt_batch(
          at, "has offset " + std::to_string(batch.base_offset().value) + " out of its place");
    reached = claim.final_base ? batch.last_offset().next()
                               : Offset(reached.value + batch.last_offset_delta() + 1);
  }
  if (reached == end) return {};
  const std::string found = std::to_string(reached.value);
  const std::string what =
      claim.final_base ? "ends at offset " + found : "holds " + found + " offsets";
  return corrupt("the region " + what + " instead of " + std::to_string(end.value));
}

/// Base offsets and leader epochs lie outside the checksums of batches. The span itself confirms
/// them only where no offset is missing and all batches are of its epoch.
bool span_confirms_stamps(const state::SpanInfo& span, Bytes region) {
  record::BatchIterator batches(region);
  Offset expected = span.base;
  for (auto next = batches.next(); next && *next; next = batches.next()) {
    if ((*next)->base_offset() != expected || (*next)->leader_epoch() != span.epoch) return false;
    expected = (*next)->last_offset().next();
  }
  return true;
}

}  // namespace

Result<void> check_header(const state::State& state, const state::ObjectRef& segment,
                          const SegmentHeader& header) {
  if (header.level.value > api::kFeatureLevelNewest)
    return fail(ErrorCode::unsupported, "segment of a later feature level; start a newer program");
  if (header.writer == segment.writer &&
      header.cluster_tag == state::cluster_tag_of(state.cluster_id()))
    return {};
  return fail(
      ErrorCode::corrupt,
      "the header names another cluster or broker than the log; the object is another one than "
      "was uploaded under this name. Restore it from the same copy as the log");
}

std::vector<KnownRegion> known_regions(const SegmentView& segment) {
  std::vector<KnownRegion> regions;
  regions.reserve(segment.regions.size());
  for (const SegmentRegion& region : segment.regions)
    regions.push_back({.at = region.at,
                       .first_byte = narrow<std::uint32_t>(region.first_byte),
                       .bytes = region.stored_bytes,
                       .crc32c = region.crc32c,
                       .records = region.records,
                       .max_timestamp_ms = region.max_timestamp_ms,
                       .raw_bytes = region.raw_bytes,
                       .transform = region.transform});
  return regions;
}

Result<KnownRegion> find_region(const std::vector<KnownRegion>& regions,
                                const state::SpanInfo& span, std::optional<api::PartitionRef> at) {
  auto found = std::ranges::lower_bound(regions, span.first_byte, {}, &KnownRegion::first_byte);
  if (found == regions.end() || found->first_byte != span.first_byte || (at && found->at != *at) ||
      found->bytes != span.bytes || found->records != span.records ||
      found->max_timestamp_ms != span.max_timestamp_ms)
    return corrupt(
        "the footer names other batches at this place than the log; the object is another one "
        "than was uploaded under this name. Restore it from the same copy as the log");
  return *found;
}

Result<void> check_checksum(Bytes stored, const KnownRegion& region) {
  if (codec::crc32c(stored) == region.crc32c) return {};
  return corrupt("the region does not match the checksum of the footer");
}

Result<SharedBytes> inline_data(const state::EntryView& entry, const state::ObjectRef& object) {
  if (state::nonce_tag_of(entry.header.nonce) != object.nonce_tag)
    return fail(ErrorCode::not_found, "the entry is another one than was folded");
  return state::inline_section(entry);
}

Result<SharedBytes> slice_region(const SharedBytes& bytes, ByteRange range, std::uint64_t begin) {
  if (!ByteRange{begin, begin + bytes.size()}.covers(range))
    return corrupt("the object is shorter than its spans");
  return bytes.slice(narrow<std::size_t>(range.begin - begin), narrow<std::size_t>(range.size()));
}

Result<SharedBytes> verified_batches(SharedBytes stored, const RegionClaim& claim) {
  auto batches = restore_region(std::move(stored), claim.transform, claim.raw_bytes);
  if (batches) WEIR_TRY(verify_batches(batches->view(), claim));
  return batches;
}

Result<SharedBytes> final_batches(SharedBytes owned, const state::SpanInfo& span,
                                  const KnownRegion& region) {
  RegionClaim claim{
      .records = span.records, .transform = region.transform, .raw_bytes = region.raw_bytes};
  if (span.object.is_final) claim.final_base = span.base;
  auto batches = verified_batches(std::move(owned), claim);
  if (batches && !span.object.is_final)
    stamp_region(batches->mutable_view(), span.base, span.epoch);
  return batches;
}

Result<SharedBytes> copy_final_batches(Bytes stored, const state::SpanInfo& span,
                                       const std::vector<KnownRegion>* footer) {
  if (footer == nullptr) {
    if (span.object.is_final && !span_confirms_stamps(span, stored))
      return corrupt("no footer confirms the offsets and epochs of the region");
    return final_batches(SharedBytes::copy_of(stored), span);
  }
  const auto region = find_region(*footer, span);
  if (!region) return std::unexpected(region.error());
  // The batches of a flush are stamped anew, so their own checksums cover all that is kept.
  if (span.object.is_final) WEIR_TRY(check_checksum(stored, *region));
  return final_batches(SharedBytes::copy_of(stored), span, *region);
}

}  // namespace weir::engine
