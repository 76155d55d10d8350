#include "engine/segment/region_loader.h"

#include <algorithm>
#include <array>
#include <optional>

#include "base/narrow.h"
#include "objstore/get_by_size.h"
#include "rt/off_loop.h"
#include "rt/scope.h"

namespace weir::engine {

namespace {

using Footer = std::optional<std::vector<KnownRegion>>;
using Regions = std::vector<Result<LoadedRegion>>;

template <class T>
bool is_corrupt(const Result<T>& bytes) {
  return !bytes && bytes.error().is(ErrorCode::corrupt);
}

/// Returns the length of footer and trailer together, from the last bytes of a segment.
Result<std::size_t> ending_bytes(const state::ObjectRef& segment, Bytes tail) {
  if (tail.size() < kSegmentTrailerBytes) return fail(ErrorCode::corrupt, "segment: too short");
  const auto footer = segment_footer_bytes(tail.last(kSegmentTrailerBytes), segment.bytes);
  if (!footer) return std::unexpected(footer.error());
  return narrow<std::size_t>(*footer + kSegmentTrailerBytes);
}

/// Returns the footer if the last bytes of a segment hold it whole and intact.
Footer footer_in(const state::ObjectRef& segment, Bytes tail) {
  const auto length = ending_bytes(segment, tail);
  if (!length || *length > tail.size()) return std::nullopt;
  const auto view = decode_segment_footer(tail.last(*length), segment.bytes);
  return view ? Footer(known_regions(*view)) : std::nullopt;
}

Result<LoadedRegion> copy_region(Bytes stored, const state::SpanInfo& span, const Footer& footer,
                                 const RegionLoader::Delivery& delivery) {
  auto batches = copy_final_batches(stored, span, footer ? &*footer : nullptr);
  if (!batches) return std::unexpected(batches.error());
  if (footer && delivery.keeps_compressed) {
    const auto known = find_region(*footer, span);
    if (known && known->transform != RegionTransform::none)
      return LoadedRegion{SharedBytes::copy_of(stored), known->raw_bytes, known->transform};
  }
  return LoadedRegion::of(std::move(*batches));
}

rt::Task<Regions> extract(const SpanRead& read, const SharedBytes& bytes, const Footer& footer,
                          const RegionLoader::Delivery& delivery) {
  return rt::off_loop(delivery.loop, delivery.workers, [&read, &bytes, &footer, &delivery] {
    Regions regions;
    regions.reserve(read.spans.size());
    for (const state::SpanInfo& span : read.spans) {
      const auto stored = slice_region(bytes, range_of(span), read.range.begin);
      regions.push_back(stored ? copy_region(stored->view(), span, footer, delivery)
                               : std::unexpected(stored.error()));
    }
    return regions;
  });
}

}  // namespace

LoadedRegion LoadedRegion::of(SharedBytes final_batches) {
  const auto size = narrow<std::uint32_t>(final_batches.size());
  return {std::move(final_batches), size};
}

Result<SharedBytes> final_batches_of(LoadedRegion region, const state::SpanInfo& span) {
  if (region.transform == RegionTransform::none) return std::move(region.bytes);
  KnownRegion known;
  known.raw_bytes = region.raw_bytes;
  known.transform = region.transform;
  return final_batches(std::move(region.bytes), span, known);
}

std::string RegionLoader::name_of(const state::ObjectRef& object) const {
  if (!object.is_inline) return segment_name(object);
  return parts_.log.describe() + " position " + std::to_string(object.position.value);
}

void RegionLoader::count_request(std::size_t bytes) const {
  if (parts_.requests != nullptr) parts_.requests->add();
  if (parts_.bytes != nullptr) parts_.bytes->add(bytes);
}

rt::Task<Result<RegionLoader::Entry>> RegionLoader::read_entry(Position position) {
  const auto bytes = co_await parts_.log.read(position);
  count_request(bytes && *bytes ? (*bytes)->size() : 0);
  if (bytes && *bytes) co_return Entry{state::decode_entry(**bytes)};
  if (bytes && !parts_.log.absence_is_proof())
    co_return fail(ErrorCode::unavailable, "the replica that answered lacks the entry");
  if (bytes) co_return Entry{fail(ErrorCode::not_found, "the entry is absent")};
  if (bytes.error().is(ErrorCode::precondition))
    co_return Entry{fail(ErrorCode::not_found, "the entry is below the floor")};
  if (bytes.error().is(ErrorCode::corrupt)) co_return Entry{std::unexpected(bytes.error())};
  co_return std::unexpected(bytes.error());
}

rt::Task<Result<SharedBytes>> RegionLoader::read_range(state::ObjectRef segment, ByteRange range) {
  if (parts_.pace) co_await parts_.pace(range.size());
  auto bytes = co_await parts_.store.get_range(segment_name(segment), range.begin, range.size());
  count_request(bytes ? bytes->size() : 0);
  if (!bytes && bytes.error().is(ErrorCode::invalid_argument))
    co_return fail(ErrorCode::corrupt, "the object was cut: " + bytes.error().message);
  co_return bytes;
}

rt::Task<Result<SharedBytes>> RegionLoader::read_whole(state::ObjectRef segment) {
  if (parts_.pace) co_await parts_.pace(segment.bytes);
  auto bytes = co_await objstore::get_even_if_damaged(parts_.store, segment_name(segment));
  count_request(bytes ? bytes->size() : 0);
  co_return bytes;
}

rt::Task<void> RegionLoader::read_into(state::ObjectRef segment, ByteRange range,
                                       Result<SharedBytes>& bytes) {
  bytes = co_await read_range(segment, range);
}

rt::Task<Result<SharedBytes>> RegionLoader::complete_footer(state::ObjectRef segment,
                                                            SharedBytes tail) {
  const auto length = ending_bytes(segment, tail.view());
  if (!length) co_return std::unexpected(length.error());
  if (*length <= tail.size()) co_return tail.slice(tail.size() - *length, *length);
  auto rest = co_await read_range(segment, {segment.bytes - *length, segment.bytes - tail.size()});
  if (!rest) co_return rest;
  BytesChain whole(std::move(*rest));
  whole.append(std::move(tail));
  co_return whole.flatten();
}

rt::Task<Result<RegionLoader::Opened>> RegionLoader::open(rt::Loop& loop, state::SpanInfo span) {
  const auto ranges = plan_opening(span);
  if (!ranges) co_return std::unexpected(ranges.error());
  std::array<Result<SharedBytes>, kOpeningRangesMax> pieces;
  rt::Scope reads(loop);
  for (std::size_t i = 0; i < ranges->size(); ++i)
    reads.spawn(read_into(span.object, (*ranges)[i], pieces[i]));
  co_await reads.join();
  for (const Result<SharedBytes>& piece : pieces) WEIR_CO_TRY(piece);

  const auto footer = co_await complete_footer(span.object, *pieces[ranges->size() - 1]);
  if (!footer) co_return std::unexpected(footer.error());
  auto segment = decode_segment_ends(pieces[0]->slice(0, kSegmentHeaderBytes).view(),
                                     footer->view(), span.object.bytes);
  if (!segment) co_return std::unexpected(segment.error());
  // The span came with the header, or else in the next range.
  const std::size_t holder = ranges->front().covers(range_of(span)) ? 0 : 1;
  const ByteRange around = (*ranges)[holder];
  co_return Opened{.segment = std::move(*segment),
                   .stored = pieces[holder]->slice(span.first_byte - around.begin, span.bytes),
                   .other_bytes = around.size() - span.bytes};
}

rt::Task<Result<void>> RegionLoader::load(std::span<const state::SpanInfo> spans,
                                          Delivery delivery) {
  const state::ObjectRef object = spans.front().object;
  if (!object.is_inline) co_return co_await load_from_segment(spans, delivery);
  const auto entry = co_await read_entry(object.position);
  if (!entry) co_return std::unexpected(entry.error());
  if (!entry->view) co_return std::unexpected(entry->view.error());
  const auto data = inline_data(*entry->view, object);
  if (!data) co_return std::unexpected(data.error());
  Regions regions = co_await extract({spans, {0, data->size()}}, *data, std::nullopt, delivery);
  for (std::size_t i = 0; i < spans.size(); ++i) delivery.receive(spans[i], std::move(regions[i]));
  co_return Result<void>{};
}

rt::Task<Result<void>> RegionLoader::load_from_segment(std::span<const state::SpanInfo> spans,
                                                       const Delivery& delivery) {
  const state::ObjectRef segment = spans.front().object;
  std::vector<SpanRead> reads = plan_reads(spans);
  std::ranges::reverse(reads);  // The last one may bring the footer.
  Footer footer;
  bool footer_asked = false;
  for (const SpanRead& read : reads) {
    const std::uint64_t end = read.with_footer ? segment.bytes : read.range.end;
    auto bytes = co_await read_range(segment, {read.range.begin, end});
    // A segment that has lost its end may still have these spans.
    if (read.with_footer && is_corrupt(bytes)) bytes = co_await read_range(segment, read.range);
    if (!bytes) co_return std::unexpected(bytes.error());
    if (read.with_footer) footer = footer_in(segment, bytes->view());
    Regions regions = co_await extract(read, *bytes, footer, delivery);

    std::optional<Error> store_failure;
    if (!footer && !footer_asked && std::ranges::any_of(regions, is_corrupt<LoadedRegion>)) {
      footer_asked = true;
      auto tail = co_await read_range(segment, tail_of(segment));
      if (tail) tail = co_await complete_footer(segment, *tail);
      if (tail) footer = footer_in(segment, tail->view());
      if (!tail && !is_corrupt(tail)) store_failure = tail.error();
      if (footer) regions = co_await extract(read, *bytes, footer, delivery);
    }
    // A region is not called damaged while the store withholds the footer that might prove it.
    for (std::size_t i = 0; i < regions.size(); ++i)
      if (regions[i] || !store_failure) delivery.receive(read.spans[i], std::move(regions[i]));
    if (store_failure) co_return std::unexpected(*store_failure);
  }
  co_return Result<void>{};
}

}  // namespace weir::engine
