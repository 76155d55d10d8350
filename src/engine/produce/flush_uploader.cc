#include "engine/produce/flush_uploader.h"

#include "base/narrow.h"
#include "codec/crc32c.h"
#include "engine/limits.h"
#include "record/batch_view.h"

namespace weir::engine {

namespace {

constexpr Duration kUploadRetryPause = 100ms;
/// A store that has confirmed none of the uploads under way for so long hangs.
constexpr Duration kUploadsHangAfter = 15s;

bool worth_retrying(const Error& error) {
  return error.is(ErrorCode::unavailable) || error.is(ErrorCode::timed_out) ||
         error.is(ErrorCode::unknown_outcome);
}

std::uint32_t checksum_after(std::uint32_t previous, Bytes validated_batch) {
  auto batch = record::BatchView::front_of(validated_batch);
  ENSURE(batch.has_value());
  return batch->checksum_after(previous);
}

std::string name_of(const UploadedSegment& segment) {
  return segment_name(segment.born, segment.writer, segment.counter);
}

}  // namespace

rt::Task<Result<UploadedSegment>> FlushUploader::upload(Regions regions) {
  for (int attempt = 1;; ++attempt) {
    // The header names the writer, who may have registered anew since the attempt before.
    BytesChain body = encode(regions);
    const UploadedSegment segment{parts_.follower.state().position().value_or(Position(0)),
                                  parts_.proposer.incarnation(),
                                  parts_.proposer.next_object_number(), body.size()};
    if (under_way_++ == 0) last_progress_ = parts_.loop.now();
    auto put = co_await parts_.store.put(name_of(segment), std::move(body));
    --under_way_;
    if (put) {
      last_progress_ = parts_.loop.now();
      trouble_.succeeded();
      co_return segment;
    }
    trouble_.failed(parts_.loop.now(), put.error());
    parts_.logger.warn("segment_upload_failed", {{"store", parts_.store.describe()},
                                                 {"attempt", attempt},
                                                 {"error", describe(put.error())}});
    if (attempt >= kUploadAttemptsMax || !worth_retrying(put.error()) || stopping_)
      co_return std::unexpected(put.error());
    co_await rt::sleep_for(parts_.loop, kUploadRetryPause * attempt);
  }
}

rt::Task<void> FlushUploader::discard(UploadedSegment segment) {
  if (segment.shared) co_return;
  std::vector<std::string> names{name_of(segment)};
  std::ignore = co_await parts_.store.remove(std::move(names));
}

std::string FlushUploader::trouble() const {
  const MonoTime now = parts_.loop.now();
  if (trouble_.since() && now - *trouble_.since() >= kTroubleShownAfter &&
      now - trouble_.last() < kUploadTroubleHolds)
    return "the store at " + parts_.store.describe() + " takes no segments: " + trouble_.what();
  if (under_way_ > 0 && now - last_progress_ >= kUploadsHangAfter)
    return "the store at " + parts_.store.describe() + " does not answer uploads";
  return {};
}

BytesChain FlushUploader::encode(Regions regions) const {
  const state::State& state = parts_.follower.state();
  SegmentHeader header;
  header.cluster_tag = state::cluster_tag_of(state.cluster_id());
  header.writer = parts_.proposer.incarnation();
  header.level = state.level();
  return encode_segment(header, std::move(regions.described), regions.data);
}

Regions regions_of(const state::State& state, const PlannedObject& object, BytesChain data) {
  std::vector<SegmentRegion> regions;
  regions.reserve(object.spans.size());
  for (const PlannedSpan& planned : object.spans) {
    SegmentRegion region;
    region.at = planned.span.at;
    const api::TopicInfo* topic = state.topic(planned.span.at.topic);
    region.topic_name = topic ? topic->name : "";
    region.stored_bytes = region.raw_bytes = planned.span.bytes;
    region.records = planned.span.records;
    region.batches = planned.span.batches;
    region.max_timestamp_ms = planned.span.max_timestamp_ms;
    region.min_timestamp_ms = planned.batches.front().item.info.base_timestamp_ms;
    region.run = planned.span.run;
    if (planned.compressed) {
      region.transform = RegionTransform::zstd;
      region.raw_bytes = 0;
      for (const QueuedBatch& batch : planned.batches)
        region.raw_bytes += narrow<std::uint32_t>(batch.item.batch.size());
      region.crc32c = codec::crc32c(planned.compressed->view());
    } else {
      for (const QueuedBatch& batch : planned.batches)
        region.crc32c = checksum_after(region.crc32c, batch.item.batch.view());
    }
    regions.push_back(std::move(region));
  }
  return {std::move(regions), std::move(data)};
}

}  // namespace weir::engine
