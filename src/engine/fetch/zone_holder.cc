#include "engine/fetch/zone_holder.h"

#include <algorithm>
#include <utility>

#include "base/narrow.h"
#include "codec/crc32c.h"
#include "engine/limits.h"
#include "state/partitions/object_table.h"

namespace weir::engine {

namespace {

constexpr std::uint32_t kSharedRegionBytesMax = 8u << 20;
/// The asker may have got an entry a moment earlier. After this time the holder reads the log.
constexpr Duration kPushWait = 50ms;
constexpr Duration kCatchUpWait = 1s;
/// The state does not know how large an entry is.
constexpr std::uint64_t kEntryBytesExpected = 256u << 10;

RegionKey key_of(const state::ObjectRef& object) { return RegionKey::of(object, kWholeObject); }

std::size_t bytes_to_read(const state::SpanInfo& span) {
  return narrow<std::size_t>(span.object.is_inline
                                 ? std::max(kEntryBytesExpected, range_of(span).end)
                                 : span.object.bytes);
}

/// An entry has no footer. Its inline section was verified as a whole.
KnownRegion describe_inline(api::PartitionRef at, const state::SpanInfo& span, Bytes stored) {
  return {.at = at,
          .first_byte = span.first_byte,
          .bytes = span.bytes,
          .crc32c = codec::crc32c(stored),
          .records = span.records,
          .max_timestamp_ms = span.max_timestamp_ms,
          .raw_bytes = span.bytes};
}

}  // namespace

ZoneHolder::ZoneHolder(Parts parts)
    : parts_(parts),
      read_ended_(parts.loop),
      objects_read_(parts.metrics.counter("weir_zone_objects_read_total",
                                          "Segments and entries that were read for the zone")),
      bytes_served_(parts.metrics.counter("weir_zone_served_bytes_total",
                                          "Bytes of regions sent to other brokers of the zone")) {}

bool ZoneHolder::is_shared(const state::SpanInfo& span) const {
  return !span.object.is_final && span.bytes <= kSharedRegionBytesMax &&
         key_of(span.object).position + kTailPositions >= parts_.follower.next().value;
}

rt::Task<Result<BytesChain>> ZoneHolder::answer(SharedBytes message) {
  const auto question = decode_region_question(std::move(message));
  if (!question) co_return std::unexpected(question.error());
  const auto span = co_await await_span(*question);
  if (!span) co_return std::unexpected(span.error());
  const auto found = co_await region(question->at, *span);
  if (!found) co_return std::unexpected(found.error());
  bytes_served_.add(found->bytes.size());
  co_return encode_region_answer(*found);
}

std::optional<state::SpanInfo> ZoneHolder::span_of(const RegionQuestion& question) const {
  std::optional<state::SpanInfo> found;
  parts_.follower.state().visit_spans(question.at, question.base, [&](const state::SpanInfo& span) {
    if (span.base == question.base) found = span;
    return false;
  });
  return found;
}

rt::Task<Result<state::SpanInfo>> ZoneHolder::await_span(RegionQuestion question) {
  Follower& follower = parts_.follower;
  const auto is_behind = [&] {
    return follower.next() < question.folded_below && !span_of(question);
  };
  const MonoTime pushed_by = parts_.loop.now() + kPushWait;
  while (is_behind() && parts_.loop.now() < pushed_by)
    co_await follower.progress().wait_until(pushed_by);
  if (is_behind()) WEIR_CO_TRY(co_await follower.barrier(parts_.loop.now() + kCatchUpWait));
  if (const auto span = span_of(question)) co_return *span;
  co_return fail(ErrorCode::not_found, "no span begins at this offset");
}

rt::Task<Result<StoredRegion>> ZoneHolder::region(api::PartitionRef at, state::SpanInfo span) {
  if (!is_shared(span)) co_return fail(ErrorCode::not_found, "such a span is not held");
  const auto content = co_await content_of(span);
  if (!content) co_return std::unexpected(content.error());
  const auto stored = slice_region(*content, range_of(span));
  if (!stored) co_return std::unexpected(stored.error());
  if (span.object.is_inline)
    co_return StoredRegion{describe_inline(at, span, stored->view()), *stored};
  const auto known = find_in_footer(at, span, content->view());
  if (!known) co_return std::unexpected(known.error());
  WEIR_CO_TRY(check_checksum(stored->view(), *known));
  co_return StoredRegion{*known, *stored};
}

Result<KnownRegion> ZoneHolder::find_in_footer(api::PartitionRef at, const state::SpanInfo& span,
                                               Bytes segment) {
  if (parts_.footers.find(span.object) == nullptr) {
    const auto view = decode_segment(segment);
    if (!view) return std::unexpected(view.error());
    WEIR_TRY(check_header(parts_.follower.state(), span.object, view->header));
    parts_.footers.insert(span.object, known_regions(*view));
  }
  return find_region(*parts_.footers.find(span.object), span, at);
}

rt::Task<Result<SharedBytes>> ZoneHolder::content_of(state::SpanInfo span) {
  const RegionKey key = key_of(span.object);
  if (const BytesChain* held = parts_.cache.peek(key)) co_return held->flatten();
  if (const auto under_way = reads_.find(key); under_way != reads_.end()) {
    const std::shared_ptr<Read> shared = under_way->second;
    while (!shared->result) co_await shared->done.wait();  // The store's deadline ends it.
    co_return *shared->result;
  }
  if (read_before_.contains(key)) co_return fail(ErrorCode::not_found, "it is held no longer");
  const auto own = std::make_shared<Read>(parts_.loop);
  reads_.emplace(key, own);
  Result<SharedBytes> content = co_await read_within_limits(span);
  reads_.erase(key);
  own->result = content;
  own->done.notify_all();
  co_return content;
}

rt::Task<Result<SharedBytes>> ZoneHolder::read_within_limits(state::SpanInfo span) {
  const std::size_t bytes = bytes_to_read(span);
  const std::size_t share = parts_.cache.zone_share();
  if (bytes > share) co_return fail(ErrorCode::too_large, "the object is too large to be held");
  while (in_flight_ >= kLoadsInFlightMax || in_flight_bytes_ + bytes > share)
    co_await read_ended_.wait();  // Reads have the store's deadline.
  Cache::Room room(parts_.cache);
  if (!room.grow_to(bytes)) co_return fail(ErrorCode::unavailable, "readers hold all memory");
  ++in_flight_;
  in_flight_bytes_ += bytes;
  Result<SharedBytes> content = co_await read(span.object);
  --in_flight_;
  in_flight_bytes_ -= bytes;
  read_ended_.notify_all();
  room.give_back();
  note_read(key_of(span.object));
  if (content) parts_.cache.insert(key_of(span.object), *content, Cache::Age::zone);
  co_return content;
}

rt::Task<Result<SharedBytes>> ZoneHolder::read(state::ObjectRef object) {
  objects_read_.add();
  if (!object.is_inline) co_return co_await parts_.loader.read_range(object, {0, object.bytes});
  const auto entry = co_await parts_.loader.read_entry(object.position);
  if (!entry) co_return std::unexpected(entry.error());
  if (!entry->view) co_return std::unexpected(entry->view.error());
  const auto section = inline_data(*entry->view, object);
  if (!section) co_return section;
  // The log may share its memory, and the commands need not be held.
  co_return SharedBytes::copy_of(section->view());
}

void ZoneHolder::note_read(const RegionKey& key) {
  read_before_.insert(key);
  const std::uint64_t next = parts_.follower.next().value;
  const RegionKey oldest{.position = next - std::min(next, kTailPositions)};
  read_before_.erase(read_before_.begin(), read_before_.lower_bound(oldest));
}

void ZoneHolder::keep(const state::EntryView& entry) {
  const auto section = state::inline_section(entry);
  if (!section || section->empty()) return;
  state::ObjectRef object;
  object.is_inline = true;
  object.position = entry.header.position;
  object.nonce_tag = state::nonce_tag_of(entry.header.nonce);
  parts_.cache.insert(key_of(object), SharedBytes::copy_of(section->view()), Cache::Age::zone);
}

}  // namespace weir::engine
