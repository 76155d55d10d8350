#include "engine/maintenance/span_source.h"

#include <algorithm>
#include <utility>

#include "engine/limits.h"
#include "rt/scope.h"

namespace weir::engine {

SpanSource::SpanSource(JobContext& context)
    : context_(context),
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
    if (refusals_ >= kMergeRefusalsMax && loaded_.empty()) failure_ = refusal_;
    if (failure_ || context_.stopping) break;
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
  const auto receive = [this](const state::SpanInfo& span, Result<SharedBytes> batches) {
    keep_or_report(span, std::move(batches));
  };
  const auto loaded = co_await loader_.load(spans, {context_.loop, context_.workers, receive});
  if (!loaded) note_failed(with_context(loaded.error(), loader_.name_of(object)).error());
  --in_flight_;
  slot_free_.notify_one();
}

void SpanSource::note_failed(const Error& error) {
  // What is gone was replaced or dropped by others meanwhile.
  if (error.is(ErrorCode::not_found) || error.is(ErrorCode::precondition)) return;
  if (error.is(ErrorCode::corrupt)) {
    context_.logger.error("merge_source_damaged", {{"error", describe(error)}});
  } else if (error.is(ErrorCode::configuration) || error.is(ErrorCode::unsupported)) {
    context_.logger.error("merge_source_refused", {{"error", describe(error)}});
    ++refusals_;
    refusal_ = error;
  } else {
    failure_ = error;
  }
}

void SpanSource::keep_or_report(const state::SpanInfo& span, Result<SharedBytes> batches) {
  if (batches) {
    loaded_.insert_or_assign(RegionKey::of(span), std::move(*batches));
    return;
  }
  context_.logger.error("merge_source_damaged", {{"object", loader_.name_of(span.object)},
                                                 {"first_byte", span.first_byte},
                                                 {"offset", span.base.value},
                                                 {"error", batches.error().message}});
}

/// What the cache holds has its final offsets already, and was verified when it came.
bool SpanSource::take_cached(const state::SpanInfo& span) {
  RegionKey key = RegionKey::of(span);
  const BytesChain* cached = context_.cache ? context_.cache->peek(key) : nullptr;
  if (cached == nullptr) return false;
  loaded_.insert_or_assign(key, cached->flatten());
  return true;
}

const SharedBytes* SpanSource::find(const state::SpanInfo& span) const {
  auto found = loaded_.find(RegionKey::of(span));
  return found == loaded_.end() ? nullptr : &found->second;
}

}  // namespace weir::engine
