#include "engine/fetch/timestamps.h"

#include <algorithm>
#include <utility>

#include "record/batch_error.h"
#include "record/search.h"

namespace weir::engine {

namespace {

using Match = std::optional<record::TimestampMatch>;

/// This much is decompressed without reserving memory, since searches run one at a time.
constexpr std::size_t kRecordsBytesFirst = 1u << 20;
/// The output grows by doubling, and the decompressor has a window.
constexpr std::size_t kCopiesWhileDecompressing = 3;
/// A search for the greatest timestamp reads at most this many spans, then answers with the best
/// that it has seen.
constexpr int kSpansSearchedMax = 32;

Result<Match> search_batch(const record::BatchView& batch, record::TimestampQuery query, bool max,
                           Cache& cache) {
  const std::size_t most = std::min(query.records_bytes_max, cache.bytes_max() / 5);
  if (batch.codec() != codec::Codec::none) query.records_bytes_max = kRecordsBytesFirst;
  Cache::Room room(cache);
  for (;;) {
    auto found = max ? record::find_max_timestamp(batch.bytes(), query)
                     : record::find_timestamp(batch.bytes(), query);
    if (found) return *found;
    if (found.error() != record::BatchError::records_too_large)
      return std::unexpected(record::to_error(found.error()));
    if (query.records_bytes_max >= most)
      return record::TimestampMatch{std::max(batch.base_offset(), query.offset_min),
                                    std::max(batch.base_timestamp(), batch.max_timestamp()),
                                    batch.leader_epoch()};
    query.records_bytes_max = std::min(most, query.records_bytes_max * 4);
    if (!room.grow_to(kCopiesWhileDecompressing * query.records_bytes_max, Cache::Tail::evicted))
      return fail(ErrorCode::unavailable,
                  "there is no memory to decompress a batch; ask again, or raise --memory");
  }
}

/// The match inside one span, if any.
Result<Match> search_region(const BytesChain& region, const record::TimestampQuery& query, bool max,
                            Cache& cache) {
  Match best;
  for (const SharedBytes& part : region.parts()) {
    record::BatchIterator batches(part.view());
    for (;;) {
      const auto batch = batches.next();
      if (!batch) return std::unexpected(record::to_error(batch.error()));
      if (!*batch) break;
      Result<Match> found = search_batch(**batch, query, max, cache);
      if (!found || (*found && !max)) return found;
      if (*found && (!best || (*found)->timestamp > best->timestamp)) best = *found;
    }
  }
  return best;
}

/// A later time is greater, and of equal times the lower offset.
std::pair<std::int64_t, std::int64_t> rank(std::int64_t timestamp_ms, Offset offset) {
  return {timestamp_ms, -offset.value};
}

/// The greatest timestamp of a span may be that of a record that is gone. This is the span that
/// promises most after `searched`, if that is more than `best`.
std::optional<state::SpanInfo> next_promising(const state::State& state, api::PartitionRef at,
                                              const state::SpanInfo& searched,
                                              const api::TimestampAnswer& best) {
  std::optional<state::SpanInfo> found;
  auto to_beat = rank(best.timestamp_ms, best.offset);
  state.visit_spans(at, Offset(0), [&](const state::SpanInfo& span) {
    const auto promise = rank(span.max_timestamp_ms, span.base);
    if (promise > to_beat && promise < rank(searched.max_timestamp_ms, searched.base)) {
      to_beat = promise;
      found = span;
    }
    return true;
  });
  return found;
}

}  // namespace

rt::Task<api::TimestampAnswer> find_timestamp(Follower& follower, Reader& reader,
                                              api::TimestampQuery query) {
  api::TimestampAnswer answer;
  bool max = query.timestamp_ms == api::kQueryMaxTimestamp;
  std::int64_t target = query.timestamp_ms;
  Offset from{-1};
  std::optional<state::SpanInfo> searched;
  for (int spans = 1;; ++spans) {
    // The state may change while a region is read, so each step looks it up again.
    const state::State& state = follower.state();
    std::optional<api::PartitionInfo> info = state.partition(query.at);
    if (!info) {
      answer.refusal = api::Refusal::unknown_partition;
      co_return answer;
    }
    std::optional<state::SpanInfo> span;
    if (max) {
      span = searched ? next_promising(state, query.at, *searched, answer)
                      : state.span_with_max_timestamp(query.at);
    } else if (from.value < 0) {
      span = state.first_span_with_timestamp(query.at, target);
    } else {
      state.visit_spans(query.at, from, [&](const state::SpanInfo& next) {
        if (next.max_timestamp_ms < target) return true;
        span = next;
        return false;
      });
    }
    if (!span) co_return answer;
    auto region = co_await reader.region(query.at, *span);
    if (!region) {
      answer.failure = region.error();
      co_return answer;
    }
    record::TimestampQuery search;
    search.target = WallMillis(target);
    search.offset_min = info->start;
    auto match = search_region(*region, search, max, reader.cache());
    if (!match) {
      answer.failure = match.error();
      co_return answer;
    }
    if (*match && (answer.offset.value < 0 || rank((*match)->timestamp.value, (*match)->offset) >
                                                  rank(answer.timestamp_ms, answer.offset))) {
      answer.offset = (*match)->offset;
      answer.timestamp_ms = (*match)->timestamp.value;
      if (!max || answer.timestamp_ms >= span->max_timestamp_ms) co_return answer;
    }
    if (max && spans == kSpansSearchedMax) co_return answer;
    searched = span;
    from = Offset(span->base.value + span->records);
    if (!max && from >= info->end) co_return answer;
  }
}

}  // namespace weir::engine
