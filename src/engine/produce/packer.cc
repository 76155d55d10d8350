#include "engine/produce/packer.h"

#include <algorithm>
#include <functional>
#include <set>

#include "engine/limits.h"
#include "serial/reader.h"
#include "serial/writer.h"

namespace weir::engine {

namespace {

/// The first regions of a beat wait this long for the others.
constexpr Duration kGatherMax = 15ms;
constexpr Duration kRegularFor = 1s;
constexpr Duration kPackWait = 1s;
/// A pack of this size takes no more, and a packer that holds this much in all refuses.
constexpr std::size_t kPackBytesMax = 16u << 20;
constexpr std::size_t kHeldBytesMax = 64u << 20;

BytesChain encode_place(const UploadedSegment& place) {
  serial::Writer out;
  out.raw(place.writer.view());
  for (std::uint64_t number : {place.born.value, place.counter, place.bytes, place.first_byte})
    out.uvarint(number);
  Result<BytesChain> bytes = out.finish();
  ENSURE(bytes.has_value());
  return std::move(*bytes);
}

Result<UploadedSegment> decode_place(const SharedBytes& bytes) {
  serial::Reader in(bytes);
  UploadedSegment place{.shared = true};
  place.writer = Incarnation::from_bytes(in.uuid("writer").view());
  for (std::uint64_t* number : {&place.born.value, &place.counter, &place.bytes, &place.first_byte})
    if (*number = in.uvarint("place"); *number > INT64_MAX) in.fail_value("place");
  if (!in.ok()) return std::unexpected(in.error());
  return place;
}

/// Regions travel as a segment of their own, whose checksums were made from the clients' ones.
Result<Regions> verified_regions(const SharedBytes& segment) {
  Result<SegmentView> view = decode_segment(segment.view());
  if (!view) return std::unexpected(view.error());
  std::size_t bytes = 0;
  for (const SegmentRegion& region : view->regions) {
    WEIR_TRY(check_region(segment.view(), region));
    bytes += region.stored_bytes;
  }
  return Regions{std::move(view->regions), segment.slice(kSegmentHeaderBytes, bytes)};
}

}  // namespace

struct Packer::Pack {
  explicit Pack(rt::Loop& loop) : changed(loop) {}
  Regions regions;
  std::set<Incarnation> senders;
  std::optional<Result<UploadedSegment>> uploaded;
  rt::Event changed;
};

Packer::Packer(FlushParts parts, FlushUploader& uploader)
    : parts_(parts),
      uploader_(uploader),
      scope_(parts.loop),
      packed_(parts.metrics.counter("weir_flushes_packed_total",
                                    "Flushes of this broker that a neighbour uploaded")),
      failures_(parts.metrics.counter("weir_pack_failures_total",
                                      "Flushes that the zone's packer did not upload in time")) {
  if (peers::Mesh* mesh = parts.roster.mesh())
    mesh->serve(peers::Kind::pack, std::bind_front(&Packer::on_pack, this));
}

std::optional<Incarnation> Packer::packer_for(std::size_t stored_bytes) const {
  const BeatOptions& beat = parts_.options.beat;
  if (!beat.on || stopping_ || stored_bytes >= beat.pack_below_bytes ||
      parts_.follower.state().level() < state::kLevel2)
    return std::nullopt;
  const std::vector<const api::BrokerInfo*> zone = parts_.roster.neighbours();
  if (zone.size() < 2) return std::nullopt;
  for (const api::BrokerInfo* broker : zone)
    if (!failed_.holds(broker->incarnation, parts_.loop.now())) return broker->incarnation;
  return std::nullopt;
}

rt::Task<Result<UploadedSegment>> Packer::pack(Incarnation packer, Regions regions) {
  if (packer == parts_.roster.self()) co_return co_await add(packer, std::move(regions));
  const Result<SharedBytes> answer = co_await parts_.roster.mesh()->call(
      packer, peers::Kind::pack, uploader_.encode(std::move(regions)),
      parts_.loop.now() + kPackWait);
  Result<UploadedSegment> place = answer ? decode_place(*answer) : std::unexpected(answer.error());
  if (place) {
    packed_.add();
    failed_.note_success(packer);
  } else {
    failures_.add();
    failed_.note_failure(packer, parts_.loop.now());
  }
  co_return place;
}

rt::Task<Result<BytesChain>> Packer::on_pack(Incarnation from, SharedBytes bytes) {
  if (!uploader_.trouble().empty()) co_return fail(ErrorCode::unavailable, uploader_.trouble());
  Result<Regions> regions = verified_regions(std::exchange(bytes, {}));
  if (!regions) {
    parts_.logger.warn("pack_refused",
                       {{"from", from.hex()}, {"error", describe(regions.error())}});
    co_return std::unexpected(regions.error());
  }
  const Result<UploadedSegment> place = co_await add(from, std::move(*regions));
  if (!place) co_return std::unexpected(place.error());
  co_return encode_place(*place);
}

rt::Task<Result<UploadedSegment>> Packer::add(Incarnation from, Regions regions) {
  if (stopping_) co_return fail(ErrorCode::precondition, "it is leaving");
  if (bytes_held_ + regions.data.size() > kHeldBytesMax)
    co_return fail(ErrorCode::precondition, "it is busy");
  const MonoTime now = parts_.loop.now();
  std::erase_if(regulars_, [&](const auto& each) { return now - each.second > kRegularFor; });
  regulars_[from] = now;

  const bool opens = !open_;
  if (opens) open_ = std::make_shared<Pack>(parts_.loop);
  const std::shared_ptr<Pack> pack = open_;
  const std::size_t first_byte = kSegmentHeaderBytes + pack->regions.data.size();
  bytes_held_ += regions.data.size();
  pack->senders.insert(from);
  std::ranges::move(regions.described, std::back_inserter(pack->regions.described));
  pack->regions.data.append(std::exchange(regions, {}).data);
  if (is_complete(*pack)) {
    open_ = nullptr;
    pack->changed.notify_all();
  }
  if (opens) scope_.spawn(upload(pack));
  while (!pack->uploaded) co_await pack->changed.wait();  // No deadline: the upload has its own.
  Result<UploadedSegment> place = *pack->uploaded;
  if (place) {
    place->first_byte = first_byte;
    place->shared = true;
  }
  co_return place;
}

bool Packer::is_complete(const Pack& pack) const {
  return pack.regions.data.size() >= kPackBytesMax ||
         pack.regions.described.size() >= kSpansPerCommandMax ||
         std::ranges::all_of(regulars_,
                             [&](const auto& each) { return pack.senders.contains(each.first); });
}

rt::Task<void> Packer::upload(std::shared_ptr<Pack> pack) {
  if (open_ == pack) co_await pack->changed.wait_until(parts_.loop.now() + kGatherMax);
  if (open_ == pack) open_ = nullptr;
  const std::size_t bytes = pack->regions.data.size();
  Result<UploadedSegment> uploaded = co_await uploader_.upload(std::exchange(pack->regions, {}));
  bytes_held_ -= bytes;
  pack->uploaded = std::move(uploaded);
  pack->changed.notify_all();
}

void Packer::stop() { stopping_ = true; }

}  // namespace weir::engine
