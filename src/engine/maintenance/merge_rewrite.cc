#include "engine/maintenance/merge_rewrite.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "compaction/edit.h"
#include "record/batch_view.h"

namespace weir::engine {

namespace {

std::pair<ProducerId, Offset> beginning_of(const state::AbortedRange& range) {
  return {range.producer, range.first};
}

/// `aborted` is sorted by `beginning_of`. The transactions of one producer do not overlap.
bool is_aborted(const record::BatchView& batch, const std::vector<state::AbortedRange>& aborted) {
  if (!batch.transactional() || batch.control()) return false;
  const auto later = std::ranges::upper_bound(
      aborted, std::pair(batch.producer_id(), batch.base_offset()), {}, beginning_of);
  if (later == aborted.begin()) return false;
  const state::AbortedRange& range = *std::prev(later);
  return range.producer == batch.producer_id() && batch.base_offset() < range.marker;
}

/// Appends the batches that stay. Returns whether the last one is among them.
Result<bool> append_kept(BytesChain& out, const SharedBytes& region,
                         const std::vector<state::AbortedRange>& aborted) {
  std::size_t kept_from = 0;
  for (record::BatchIterator batches(region.view()); !aborted.empty();) {
    const std::size_t at = batches.position();
    const auto batch = batches.next();
    if (!batch) return fail(ErrorCode::corrupt, "a span does not hold whole record batches");
    if (!*batch) break;
    if (!is_aborted(**batch, aborted)) continue;
    out.append(region.slice(kept_from, at - kept_from));
    kept_from = batches.position();
  }
  out.append(region.slice(kept_from, region.size() - kept_from));
  return kept_from < region.size();
}

}  // namespace

std::vector<state::AbortedRange> aborted_within(const state::State& state, const MergeRun& run) {
  std::vector<state::AbortedRange> aborted;
  if (!state.has_aborted(run.at) || state.spans_digest(run.at, run.base, run.end) != run.digest)
    return aborted;
  state.visit_aborted(run.at, run.base, [&](const state::AbortedRange& range) {
    if (range.marker >= run.end) return false;
    if (range.first >= run.base) aborted.push_back(range);
    return true;
  });
  return aborted;
}

Result<ReplacementRun> rewrite_run(const MergeRun& run, RunSources sources) {
  std::ranges::sort(sources.aborted, {}, beginning_of);
  ReplacementRun out;
  out.at = run.at;
  out.old_digest = run.digest;
  out.without_aborted = !sources.aborted.empty();
  FinalSpan open{run.base, run.base, {}};
  for (std::size_t i = 0; i < run.spans.size(); ++i) {
    const state::SpanInfo& span = run.spans[i];
    const auto batches = final_batches_of(std::move(sources.regions[i]), span);
    if (!batches) return std::unexpected(batches.error());
    const auto reaches_end = append_kept(open.batches, *batches, sources.aborted);
    if (!reaches_end) return std::unexpected(reaches_end.error());
    open.end = offset_after(span);
    if (i + 1 < run.spans.size() &&
        open.batches.size() + sources.regions[i + 1].raw_bytes <= run.region_bytes)
      continue;
    // A region ends exactly where its span ends, or no reader would get past what is gone.
    if (!*reaches_end)
      open.batches.append(SharedBytes(compaction::closing_batch(
          {Offset(open.end.value - 1), span.epoch, WallMillis(span.max_timestamp_ms)})));
    seal(open, {.compress = sources.wants_compression});
    out.spans.push_back(std::exchange(open, {offset_after(span), offset_after(span), {}}));
  }
  return out;
}

}  // namespace weir::engine
