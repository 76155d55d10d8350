#include "engine/maintenance/span_source.h"

#include <algorithm>
#include <utility>

#include "base/ensure.h"
#include "engine/limits.h"
#include "rt/scope.h"

namespace weir::engine {

namespace {
/// An error that might pass is the object's own once it has lasted so long.
constexpr Duration kFailingPatience = 1min;
}  // namespace

SpanSource::SpanSource(JobContext& context, FailingObjects& failing)
    : context_(context),
      failing_(failing),
      loader_({.store = context.store,
               .log = context.log,
               .pace = [&context](std::uint64_t bytes) { return context.pacer.take(bytes); },
               .bytes = &bytes_read_}),
      slot_free_(context.loop) {}

rt::Task<Result<void>> SpanSource::load(const std::vector<state::SpanInfo>& spans) {
  std::unordered_map<RegionKey, Spans, RegionKeyHash> by_object;
  std::vector<RegionKey> order;
  for (const state::SpanInfo& span : spans) {
    if (take_cached(span)) continue;
    const RegionKey object = RegionKey::of(span.object, 0);
    Spans& same = by_object[object];
    if (same.empty()) order.push_back(object);
    same.push_back(span);
  }
  rt::Scope loads(context_.loop);
  for (const RegionKey& key : order) {
    // Loads have the deadlines of the store.
    while (in_flight_ >= kMergeLoadsInFlight) co_await slot_free_.wait();
    if (refusals_ >= kMergeRefusalsMax && loaded_.empty() && !co_await store_answers())
      failure_ = refusal_;
    // Where the store works and objects fail, all are tried, so that their patience ends together.
    if ((failure_ && !store_has_answered_) || context_.stopping) break;
    ++in_flight_;
    loads.spawn(load_object(std::move(by_object[key])));
  }
  co_await loads.join();
  if (failure_) co_return std::unexpected(*failure_);
  if (context_.stopping) co_return fail(ErrorCode::cancelled, "the broker is stopping");
  co_return Result<void>{};
}

rt::Task<void> SpanSource::load_object(Spans spans) {
  const state::ObjectRef object = spans.front().object;
  std::ranges::sort(spans, {}, &state::SpanInfo::first_byte);
  // A local log may get thousands of entries a second. Their bytes are paced when they are written.
  if (object.is_inline && context_.log.reads_one_by_one())
    co_await context_.pacer.take(range_of(spans.back()).end);
  const auto receive = [this](const state::SpanInfo& span, Result<LoadedRegion> region) {
    keep_or_report(span, std::move(region));
  };
  const auto loaded = co_await loader_.load(
      spans, {context_.loop, context_.workers, receive, spare_bytes_.has_value()});
  const RegionKey key = RegionKey::of(object, 0);
  if (loaded)
    failing_.erase(key);
  else
    co_await note_failed(key, with_context(loaded.error(), loader_.name_of(object)).error());
  --in_flight_;
  slot_free_.notify_one();
}

rt::Task<void> SpanSource::note_failed(RegionKey object, Error error) {
  // What is gone was replaced or dropped by others meanwhile.
  if (error.is(ErrorCode::not_found) || error.is(ErrorCode::precondition)) co_return;
  if (error.is(ErrorCode::corrupt)) {
    context_.logger.error("merge_source_damaged", {{"error", describe(error)}});
  } else if (error.is(ErrorCode::configuration) || error.is(ErrorCode::unsupported)) {
    context_.logger.error("merge_source_refused", {{"error", describe(error)}});
    ++refusals_;
    refusal_ = error;
  } else if (has_failed_for_long(object) && co_await store_answers()) {
    context_.logger.error("merge_source_damaged", {{"error", describe(error)}});
  } else {
    failure_ = error;
  }
}

bool SpanSource::has_failed_for_long(const RegionKey& object) {
  if (failing_.size() >= kMergeUnreadableMax && !failing_.contains(object)) failing_.clear();
  const MonoTime now = context_.loop.now();
  return now - failing_.try_emplace(object, now).first->second >= kFailingPatience;
}

/// Tells trouble with some objects from trouble with all, by a read that concerns none of them.
rt::Task<bool> SpanSource::store_answers() {
  if (store_has_answered_) co_return true;
  const auto note = co_await context_.store.get(std::string(kDeletionStoppedName));
  if (!note && !note.error().is(ErrorCode::not_found)) co_return false;
  if (!co_await context_.follower.barrier(context_.loop.now() + kJobProposeWait)) co_return false;
  store_has_answered_ = true;
  co_return true;
}

void SpanSource::keep_or_report(const state::SpanInfo& span, Result<LoadedRegion> region) {
  if (region) {
    loaded_.insert_or_assign(RegionKey::of(span), std::move(*region));
    return;
  }
  context_.logger.error("merge_source_damaged", {{"object", loader_.name_of(span.object)},
                                                 {"first_byte", span.first_byte},
                                                 {"offset", span.base.value},
                                                 {"error", region.error().message}});
}

/// A region in the cache has its final offsets already, and was verified when it came.
bool SpanSource::take_cached(const state::SpanInfo& span) {
  RegionKey key = RegionKey::of(span);
  const BytesChain* cached = context_.cache ? context_.cache->peek(key) : nullptr;
  if (cached == nullptr) return take_from_held_entry(span);
  if (spare_bytes_ && cached->size() > span.bytes) {
    if (cached->size() - span.bytes > *spare_bytes_) return false;
    *spare_bytes_ -= cached->size() - span.bytes;
  }
  loaded_.insert_or_assign(key, LoadedRegion::of(cached->flatten()));
  return true;
}

/// The holder of a zone has the records of recent entries as they are stored.
bool SpanSource::take_from_held_entry(const state::SpanInfo& span) {
  if (context_.cache == nullptr || !span.object.is_inline) return false;
  const BytesChain* held = context_.cache->peek(RegionKey::of(span.object, kWholeObject));
  if (held == nullptr) return false;
  auto batches = slice_region(held->flatten(), range_of(span));
  if (batches) batches = copy_final_batches(batches->view(), span, nullptr);
  if (batches) loaded_.insert_or_assign(RegionKey::of(span), LoadedRegion::of(std::move(*batches)));
  return batches.has_value();
}

const SharedBytes* SpanSource::find(const state::SpanInfo& span) const {
  auto found = loaded_.find(RegionKey::of(span));
  if (found == loaded_.end() || found->second.transform != RegionTransform::none) return nullptr;
  return &found->second.bytes;
}

LoadedRegion SpanSource::take(const state::SpanInfo& span) {
  auto node = loaded_.extract(RegionKey::of(span));
  ENSURE(!node.empty());
  return std::move(node.mapped());
}

}  // namespace weir::engine
