#include "engine/maintenance/merge_job.h"

#include <algorithm>

#include "base/ensure.h"
#include "base/narrow.h"
#include "engine/limits.h"

#include "engine/maintenance/topic_cursor.h"

namespace weir::engine {

namespace {

RegionKey key_of(const state::ObjectRef& object) { return RegionKey::of(object, 0); }

/// The regions of a run whose spans were all read, cut at the bounds of spans.
std::vector<FinalSpan> regions_of(const MergeRun& run, const SpanSource& source) {
  std::vector<FinalSpan> regions;
  for (const state::SpanInfo& span : run.spans) {
    const SharedBytes* bytes = source.find(span);
    ENSURE(bytes != nullptr);
    if (regions.empty() || regions.back().batches.size() + bytes->size() > run.region_bytes)
      regions.push_back({span.base, span.base, {}});
    regions.back().batches.append(*bytes);
    regions.back().end = Offset(span.base.value + span.records);
  }
  return regions;
}

}  // namespace

/// Where a walk over all partitions stands.
struct MergeJob::Walk {
  TopicCursor topics;
  std::optional<api::TopicInfo> topic;
  std::int32_t next_partition = 0;
  std::size_t visited = 0;
};

/// Runs whose sources are held in memory together.
struct MergeJob::Pass {
  std::vector<MergeRun> runs;
  std::uint64_t memory = 0;
};

struct MergeJob::Round {
  /// The memory that one pass may take, including what the cache has lent.
  std::uint64_t pass_bytes = 0;
  /// The record bytes that were merged so far, and the part of them that came from flushes.
  std::uint64_t merged_bytes = 0;
  std::uint64_t merged_flush_bytes = 0;
  /// The store's first refusal. It fails the round only after the other passes were made.
  std::optional<Error> refusal = std::nullopt;
};

MergeJob::MergeJob(JobContext& context, const HeldSpans* held)
    : context_(context),
      held_(held),
      rewrites_(context),
      merged_spans_(context.metrics.counter("weir_merge_spans_total", "Spans that were merged")),
      merged_bytes_(
          context.metrics.counter("weir_merge_bytes_total", "Record bytes that were merged")),
      read_bytes_(context.metrics.counter("weir_merge_read_bytes_total", "Bytes that merges read")),
      written_bytes_(
          context.metrics.counter("weir_merge_written_bytes_total", "Bytes that merges wrote")),
      refused_runs_(context.metrics.counter("weir_merge_refused_runs_total",
                                            "Merged runs whose spans had changed meanwhile")),
      backlog_bytes_(context.metrics.gauge("weir_merge_backlog_bytes",
                                           "Record bytes due for merging at this broker")) {}

void MergeJob::note_position() {
  MonoTime now = context_.loop.now();
  history_.emplace_back(now, context_.follower.next());
  // The newest that is old enough stays in front.
  while (history_.size() > 1 && now - history_[1].first >= context_.rules().merge_after)
    history_.erase(history_.begin());
}

Position MergeJob::settled_position() const {
  bool old = context_.loop.now() - history_.front().first >= context_.rules().merge_after;
  if (old) return history_.front().second;
  // This broker has not lived long enough to tell, and perhaps never will.
  const std::int64_t then = context_.loop.wall_now().value - context_.rules().merge_after / 1ms;
  return std::min(context_.started_at,
                  context_.state().position_folded_by(then).value_or(Position(0)));
}

MergeRules MergeJob::rules_now() {
  const MaintenanceOptions& options = context_.rules();
  MergeRules rules;
  rules.spans_min = options.merge_spans_min;
  rules.leave_bytes = options.merge_leave_bytes;
  rules.region_bytes = options.merge_region_bytes;
  rules.run_bytes_max = options.merge_segment_bytes;
  note_position();
  rules.settled = settled_position();
  rules.inline_must_move = noted_floor(context_.state());
  rules.is_half_dead = [this](const state::ObjectRef& object) { return rewrites_.has(object); };
  if (context_.loop.now() >= unreadable_until_) unreadable_.clear();
  rules.is_unreadable = [this](const state::ObjectRef& object) {
    return !unreadable_.empty() && unreadable_.contains(key_of(object));
  };
  return rules;
}

void MergeJob::apply_topic_settings(const api::TopicInfo& topic, MergeRules& rules) {
  rules.extent_ms_max = extent_ms_max(context_, topic);
  const api::TopicSettings& wanted = rules_of(context_, topic);
  rules.region_bytes = context_.rules().merge_region_bytes;
  rules.memory_weight = memory_weight_of(context_, topic);
  rules.run_bytes_max = context_.rules().merge_segment_bytes / rules.memory_weight;
  rules.is_compacted = wanted.compact;
  const std::int64_t lag_ms = wanted.compact ? wanted.compaction_lag_ms_max : INT64_MAX;
  if (lag_ms < INT64_MAX) {
    // Like retention, max.compaction.lag.ms counts from the youngest record of a span.
    const std::int64_t extent =
        std::max<std::int64_t>(lag_ms / kPartOfRetention, context_.rules().merge_after / 1ms);
    if (rules.extent_ms_max < 0 || extent < rules.extent_ms_max) rules.extent_ms_max = extent;
  }
  if (!wanted.remove_old) return;
  if (wanted.retention_bytes >= 0)
    rules.region_bytes = std::min<std::uint64_t>(
        rules.region_bytes, static_cast<std::uint64_t>(wanted.retention_bytes / kPartOfRetention));
}

/// The log is freed from its beginning only, so the oldest inline data moves first.
void MergeJob::fit_to_space(const MergeSurvey& found, std::uint64_t rewrite_bytes,
                            MergeRules& rules) const {
  const auto left = [&](std::uint64_t bytes) { return bytes - std::min(bytes, rewrite_bytes); };
  const std::uint64_t for_tidying = left(context_.space.for_tidying());
  const Position to_free =
      std::min(context_.waste.ended_below(), found.inline_end(left(context_.space.for_freeing())));
  rules.inline_must_move =
      std::min(rules.inline_must_move, std::max(to_free, found.inline_end(for_tidying)));
  rules.only_what_must_move = found.merged_bytes() > for_tidying || context_.space.is_short();
  if (rules.only_what_must_move) rules.merged_spans_min.reset();
}

rt::Task<Result<bool>> MergeJob::run_once() {
  const std::uint64_t rewrite_bytes = co_await rewrites_.choose(context_.space.for_freeing());
  MergeRules rules = rules_now();
  const MergeSurvey found = co_await survey(rules);
  std::uint64_t pass_bytes = context_.rules().merge_pass_bytes;
  // Larger passes save requests. The cache gives up as much until the round ends.
  std::optional<Cache::Room> borrowed;
  if (context_.cache && found.memory_wanted() > pass_bytes &&
      borrowed.emplace(*context_.cache).grow_to(context_.rules().merge_borrow_bytes))
    pass_bytes += borrowed->bytes();
  const std::uint64_t backlog = found.backlog_bytes(pass_bytes);
  const auto window = found.window(pass_bytes, context_.space.for_tidying());
  if (window) rules.window_end = window->end;
  rules.merged_spans_min = found.merged_spans_min(rules);
  fit_to_space(found, rewrite_bytes, rules);
  backlog_bytes_.set(narrow<std::int64_t>(backlog));

  Round round{.pass_bytes = pass_bytes};
  WEIR_CO_TRY(co_await merge(round, rules));
  if (round.refusal) co_return std::unexpected(*round.refusal);
  backlog_bytes_.set(narrow<std::int64_t>(backlog - std::min(backlog, round.merged_bytes)));
  // What cannot be merged must not bring the next round at once.
  if (!window || round.merged_flush_bytes == 0) co_return false;
  co_return window->more;
}

rt::Task<std::optional<api::PartitionRef>> MergeJob::next_partition(Walk& walk, MergeRules& rules) {
  while (context_.may_go_on()) {
    if (walk.topic && walk.next_partition < walk.topic->partitions) {
      if (++walk.visited % kPartitionsPerSlice == 0) co_await rt::yield(context_.loop);
      const api::PartitionRef at{walk.topic->id, PartitionIndex(walk.next_partition++)};
      if (is_mine(context_, at)) co_return at;
    } else {
      walk.topic = walk.topics.next(context_.state());
      if (!walk.topic) break;
      walk.next_partition = 0;
      apply_topic_settings(*walk.topic, rules);
    }
  }
  co_return std::nullopt;
}

rt::Task<MergeSurvey> MergeJob::survey(MergeRules& rules) {
  MergeSurvey found;
  Walk walk;
  while (const auto at = co_await next_partition(walk, rules)) {
    std::optional<Offset> from = free_from(*at);
    while (from && context_.may_go_on()) {
      from = found.add_spans(context_.state(), *at, rules, *from, kMergeSpansPerPartition);
      if (from) co_await rt::yield(context_.loop);
    }
  }
  co_return found;
}

rt::Task<Result<void>> MergeJob::merge(Round& round, MergeRules& rules) {
  // Spans of flushes share objects by time, merged spans by topic. Passes that mixed the two would
  // read the objects of flushes again and again.
  Pass of_flushes;
  Pass of_merged;
  Walk walk;
  while (const auto at = co_await next_partition(walk, rules)) {
    std::optional<Offset> from = free_from(*at);
    while (from && context_.may_go_on()) {
      MergePlan plan = plan_merge(context_.state(), *at, rules, *from, kMergeSpansPerPartition);
      for (MergeRun& run : plan.runs) {
        const std::uint64_t memory = memory_of(run.spans.size(), run.bytes, rules.memory_weight);
        Pass& pass = run.spans.front().object.is_final ? of_merged : of_flushes;
        if (pass.memory + memory > round.pass_bytes) WEIR_CO_TRY(co_await finish_pass(round, pass));
        pass.memory += memory;
        pass.runs.push_back(std::move(run));
      }
      from = plan.next;
      if (from) co_await rt::yield(context_.loop);
    }
  }
  WEIR_CO_TRY(co_await finish_pass(round, of_flushes));
  co_return co_await finish_pass(round, of_merged);
}

rt::Task<Result<void>> MergeJob::finish_pass(Round& round, Pass& pass) {
  Result<void> done = co_await write_pass(round, std::exchange(pass, {}).runs);
  if (done || !done.error().is(ErrorCode::configuration)) co_return done;
  // A store that refuses some objects must not keep the other passes from theirs.
  if (!round.refusal) round.refusal = done.error();
  co_return Result<void>{};
}

/// The pieces of a run whose spans were all read.
std::vector<MergeRun> MergeJob::readable_parts(MergeRun run, const SpanSource& source) {
  auto is_read = [&](const state::SpanInfo& span) { return source.find(span) != nullptr; };
  std::vector<MergeRun> parts;
  if (std::ranges::all_of(run.spans, is_read)) {
    parts.push_back(std::move(run));
    return parts;
  }
  auto begin = run.spans.begin();
  while (begin != run.spans.end()) {
    if (!is_read(*begin)) {
      note_unreadable(run.at, *begin++);
      continue;
    }
    auto end = std::find_if_not(begin, run.spans.end(), is_read);
    // There is no digest if another broker has replaced these spans meanwhile.
    if (auto digest = digest_of(context_.state(), run.at, {begin, end})) {
      MergeRun& part =
          parts.emplace_back(MergeRun{.at = run.at,
                                      .base = begin->base,
                                      .end = Offset((end - 1)->base.value + (end - 1)->records),
                                      .spans = {begin, end},
                                      .bytes = 0,
                                      .region_bytes = run.region_bytes,
                                      .digest = *digest,
                                      .is_compacted = run.is_compacted});
      for (const state::SpanInfo& span : part.spans) part.bytes += span.bytes;
    }
    begin = end;
  }
  return parts;
}

/// A span that was replaced meanwhile is merely gone, so its object is not marked.
void MergeJob::note_unreadable(const api::PartitionRef& at, const state::SpanInfo& span) {
  if (!digest_of(context_.state(), at, {&span, 1})) return;
  if (unreadable_.empty()) unreadable_until_ = context_.loop.now() + kMergeUnreadableRetryAfter;
  if (unreadable_.size() < kMergeUnreadableMax) unreadable_.insert(key_of(span.object));
}

rt::Task<Result<void>> MergeJob::write_pass(Round& round, std::vector<MergeRun> planned) {
  if (planned.empty()) co_return Result<void>{};
  const auto turn = co_await context_.turn->take();
  std::erase_if(planned, [&](const MergeRun& run) {
    return run.base < free_from(run.at) ||
           context_.state().spans_digest(run.at, run.base, run.end) != run.digest;
  });
  std::vector<state::SpanInfo> spans;
  for (const MergeRun& run : planned) spans.insert(spans.end(), run.spans.begin(), run.spans.end());
  // The source is freed before anything is written; what is needed lives on in the regions.
  auto source = std::make_unique<SpanSource>(context_, failing_objects_);
  WEIR_CO_TRY(co_await source->load(spans));
  read_bytes_.add(source->bytes_read());
  // Compacted topics go first: compaction reads them every few minutes, best in one range.
  std::ranges::stable_partition(planned, &MergeRun::is_compacted);
  std::vector<MergeRun> runs;
  for (MergeRun& run : planned)
    for (MergeRun& part : readable_parts(std::move(run), *source)) runs.push_back(std::move(part));
  std::vector<std::vector<FinalSpan>> regions;
  regions.reserve(runs.size());
  for (const MergeRun& run : runs) regions.push_back(regions_of(run, *source));
  source.reset();

  std::vector<MergeRun> merged;
  std::vector<ReplacementRun> replacement;
  std::uint64_t bytes = 0;
  std::size_t new_spans = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    bool full =
        bytes + runs[i].bytes > context_.rules().merge_segment_bytes ||
        !fits_one_command({.runs = merged.size() + 1, .spans = new_spans + regions[i].size()});
    if (!merged.empty() && full) {
      WEIR_CO_TRY(
          co_await write_segment(round, std::exchange(merged, {}), std::exchange(replacement, {})));
      bytes = new_spans = 0;
    }
    new_spans += regions[i].size();
    bytes += runs[i].bytes;
    ReplacementRun& out = replacement.emplace_back();
    out.at = runs[i].at;
    out.old_digest = runs[i].digest;
    out.spans = std::move(regions[i]);
    merged.push_back(std::move(runs[i]));
  }
  if (merged.empty()) co_return Result<void>{};
  co_return co_await write_segment(round, std::move(merged), std::move(replacement));
}

rt::Task<Result<void>> MergeJob::write_segment(Round& round, std::vector<MergeRun> runs,
                                               std::vector<ReplacementRun> replacement) {
  auto outcome = co_await commit_replacement(context_, std::move(replacement));
  if (!outcome) co_return std::unexpected(outcome.error());
  written_bytes_.add(outcome->segment_bytes);
  for (std::size_t i = 0; i < runs.size(); ++i) {
    if (outcome->runs[i] != api::Refusal::none) {
      refused_runs_.add();
      continue;
    }
    merged_spans_.add(runs[i].spans.size());
    merged_bytes_.add(runs[i].bytes);
    round.merged_bytes += runs[i].bytes;
    if (!runs[i].spans.front().object.is_final) round.merged_flush_bytes += runs[i].bytes;
  }
  co_return Result<void>{};
}

}  // namespace weir::engine
