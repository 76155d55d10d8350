#include "engine/maintenance/merge_writer.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "engine/limits.h"
#include "engine/maintenance/merge_rewrite.h"
#include "engine/produce/flush_compression.h"
#include "rt/scope.h"

namespace weir::engine {

namespace {

/// So many segments are made and uploaded side by side.
constexpr int kSegmentsInFlight = 3;
/// One job of the pool rewrites about so many stored bytes, or one run.
constexpr std::uint64_t kSliceBytes = 1u << 20;

RegionKey key_of(const state::ObjectRef& object) { return RegionKey::of(object, 0); }

/// Removes from `runs` and returns as many as one command and `bytes_max` hold, but at least one.
std::span<const MergeRun> take_runs(std::span<const MergeRun>& runs, std::uint64_t bytes_max) {
  std::size_t count = 1;
  for (std::uint64_t bytes = runs.front().bytes; count < runs.size(); ++count) {
    bytes += runs[count].bytes;
    if (bytes > bytes_max || count == kRunsPerReplacementMax) break;
  }
  return std::exchange(runs, runs.subspan(count)).first(count);
}

}  // namespace

struct MergeWriter::Pass {
  SpanSource& source;
  /// These runs were read, and nobody is writing them yet.
  std::span<const MergeRun> waiting;
  Progress& progress;
  std::optional<Error> failure = std::nullopt;
};

MergeWriter::MergeWriter(JobContext& context)
    : context_(context),
      merged_spans_(context.metrics.counter("weir_merge_spans_total", "Spans that were merged")),
      merged_bytes_(
          context.metrics.counter("weir_merge_bytes_total", "Record bytes that were merged")),
      read_bytes_(context.metrics.counter("weir_merge_read_bytes_total", "Bytes that merges read")),
      written_bytes_(
          context.metrics.counter("weir_merge_written_bytes_total", "Bytes that merges wrote")),
      refused_runs_(context.metrics.counter("weir_merge_refused_runs_total",
                                            "Merged runs whose spans had changed meanwhile")) {}

bool MergeWriter::is_unreadable(const state::ObjectRef& object) const {
  return !unreadable_.empty() && unreadable_.contains(key_of(object));
}

void MergeWriter::forget_unreadable() {
  if (context_.loop.now() >= unreadable_until_) unreadable_.clear();
}

rt::Task<Result<void>> MergeWriter::write(std::vector<MergeRun> planned, std::uint64_t spare_bytes,
                                          Progress& progress) {
  std::vector<state::SpanInfo> spans;
  for (const MergeRun& run : planned) spans.insert(spans.end(), run.spans.begin(), run.spans.end());
  SpanSource source(context_, failing_objects_);
  source.keep_compressed(spare_bytes);
  WEIR_CO_TRY(co_await source.load(spans));
  spans = std::vector<state::SpanInfo>();
  read_bytes_.add(source.bytes_read());
  // What one broker will read again lies in one range: first compacted topics, which are read every
  // few minutes, and then the partitions whose merged spans it merges again.
  std::ranges::stable_sort(
      planned, {}, [](const MergeRun& run) { return std::pair(!run.is_compacted, run.preferred); });
  std::vector<MergeRun> runs;
  for (MergeRun& run : planned)
    for (MergeRun& part : readable_parts(std::move(run), source)) runs.push_back(std::move(part));

  Pass pass{source, runs, progress};
  rt::Scope writers(context_.loop);
  for (int i = 0; i < kSegmentsInFlight; ++i) writers.spawn(keep_writing(pass));
  co_await writers.join();
  if (pass.failure) co_return std::unexpected(*pass.failure);
  co_return Result<void>{};
}

/// The pieces of a run whose spans were all read.
std::vector<MergeRun> MergeWriter::readable_parts(MergeRun run, const SpanSource& source) {
  auto is_read = [&](const state::SpanInfo& span) { return source.has(span); };
  std::vector<MergeRun> parts;
  if (std::ranges::all_of(run.spans, is_read)) {
    parts.push_back(std::move(run));
    return parts;
  }
  const std::vector<state::SpanInfo> spans = std::exchange(run.spans, {});
  auto begin = spans.begin();
  while (begin != spans.end()) {
    if (!is_read(*begin)) {
      note_unreadable(run.at, *begin++);
      continue;
    }
    auto end = std::find_if_not(begin, spans.end(), is_read);
    // There is no digest if another broker has replaced these spans meanwhile.
    if (auto digest = digest_of(context_.state(), run.at, {begin, end})) {
      MergeRun& part = parts.emplace_back(run);
      part.spans = {begin, end};
      part.base = begin->base;
      part.end = offset_after(part.spans.back());
      part.digest = *digest;
      part.bytes = 0;
      for (const state::SpanInfo& span : part.spans) part.bytes += span.bytes;
    }
    begin = end;
  }
  return parts;
}

/// A span that was replaced meanwhile is merely gone, so its object is not marked.
void MergeWriter::note_unreadable(const api::PartitionRef& at, const state::SpanInfo& span) {
  if (!digest_of(context_.state(), at, {&span, 1})) return;
  if (unreadable_.empty()) unreadable_until_ = context_.loop.now() + kMergeUnreadableRetryAfter;
  if (unreadable_.size() < kMergeUnreadableMax) unreadable_.insert(key_of(span.object));
}

rt::Task<void> MergeWriter::keep_writing(Pass& pass) {
  while (!pass.waiting.empty() && !pass.failure) {
    const auto runs = take_runs(pass.waiting, context_.rules().merge_segment_bytes);
    const Result<void> done = co_await write_runs(pass, runs);
    if (!done && !pass.failure) pass.failure = done.error();
  }
}

/// The runs make one segment, unless they have very many regions or are no longer compressed.
rt::Task<Result<void>> MergeWriter::write_runs(Pass& pass, std::span<const MergeRun> runs) {
  std::vector<ReplacementRun> gathered;
  std::size_t spans = 0;
  std::uint64_t bytes = 0;
  for (std::span<const MergeRun> waiting = runs; !waiting.empty();) {
    auto slice = co_await rewrite(pass, take_runs(waiting, kSliceBytes));
    if (!slice) co_return std::unexpected(slice.error());
    for (ReplacementRun& run : *slice) {
      const bool full = bytes > context_.rules().merge_segment_bytes ||
                        !fits_one_command(context_, {.spans = spans + run.spans.size()});
      if (full) {
        const auto done = std::exchange(runs, runs.subspan(gathered.size()));
        WEIR_CO_TRY(co_await commit(pass, done, std::exchange(gathered, {})));
        spans = bytes = 0;
      }
      spans += run.spans.size();
      for (const FinalSpan& span : run.spans) bytes += span.batches.size();
      gathered.push_back(std::move(run));
    }
  }
  co_return co_await commit(pass, runs, std::move(gathered));
}

rt::Task<Result<std::vector<ReplacementRun>>> MergeWriter::rewrite(Pass& pass,
                                                                   std::span<const MergeRun> runs) {
  std::vector<RunSources> sources;
  for (const MergeRun& run : runs) {
    RunSources& own = sources.emplace_back();
    for (const state::SpanInfo& span : run.spans) own.regions.push_back(pass.source.take(span));
    own.aborted = aborted_within(context_.state(), run);
    own.wants_compression = CompressionWishes{context_.state(), context_.configs}.of(run.at.topic);
  }
  co_return co_await off_loop(context_, [&]() -> Result<std::vector<ReplacementRun>> {
    std::vector<ReplacementRun> rewritten;
    for (std::size_t i = 0; i < runs.size(); ++i) {
      auto run = rewrite_run(runs[i], std::move(sources[i]));
      if (!run) return std::unexpected(run.error());
      rewritten.push_back(std::move(*run));
    }
    return rewritten;
  });
}

/// `runs` begins with those that `replacement` was made of.
rt::Task<Result<void>> MergeWriter::commit(Pass& pass, std::span<const MergeRun> runs,
                                           std::vector<ReplacementRun> replacement) {
  auto outcome = co_await commit_replacement(context_, std::move(replacement));
  if (!outcome) co_return std::unexpected(outcome.error());
  written_bytes_.add(outcome->segment_bytes);
  for (std::size_t i = 0; i < outcome->runs.size(); ++i) {
    if (outcome->runs[i] != api::Refusal::none) {
      refused_runs_.add();
      continue;
    }
    merged_spans_.add(runs[i].spans.size());
    merged_bytes_.add(runs[i].bytes);
    pass.progress.bytes += runs[i].bytes;
    if (!runs[i].spans.front().object.is_final) pass.progress.flush_bytes += runs[i].bytes;
  }
  co_return Result<void>{};
}

}  // namespace weir::engine
