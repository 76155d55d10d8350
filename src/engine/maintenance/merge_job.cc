#include "engine/maintenance/merge_job.h"

#include <algorithm>

#include "api/preferred_broker.h"
#include "base/narrow.h"
#include "engine/limits.h"
#include "engine/maintenance/aborted_plan.h"
#include "engine/maintenance/topic_cursor.h"

namespace weir::engine {

namespace {

/// A flush changes hands when it is so many times as old as a merge wants it.
constexpr std::int64_t kHandOverFactor = 5;
/// Where a partition's flushes begin is worth remembering behind so many spans.
constexpr std::size_t kSkippedSpansMin = 64;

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
  /// So many more bytes may be rewritten only to drop aborted records.
  std::uint64_t aborted_bytes_left = 0;
  /// Spans of flushes share objects by time, merged spans by partition. Passes that mixed the two
  /// would read the objects of flushes again and again.
  Pass of_flushes = {};
  Pass of_merged = {};
  MergeWriter::Progress merged = {};
  /// The store's first refusal. It fails the round only after the other passes were made.
  std::optional<Error> refusal = std::nullopt;
};

MergeJob::MergeJob(JobContext& context, const HeldSpans* held)
    : context_(context),
      held_(held),
      rewrites_(context),
      writer_(context),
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
  writer_.forget_unreadable();
  rules.is_unreadable = [this](const state::ObjectRef& object) {
    return writer_.is_unreadable(object);
  };
  rules.share.stripes = stripes_now();
  return rules;
}

/// At level 1 there may be brokers that know nothing of stripes.
std::optional<Stripes> MergeJob::stripes_now() const {
  const std::vector<api::BrokerInfo>& brokers = context_.state().brokers();
  if (!context_.options.beat.on || !has_level_2(context_) || brokers.size() < 2)
    return std::nullopt;
  const auto own =
      std::ranges::find(brokers, context_.proposer.incarnation(), &api::BrokerInfo::incarnation);
  const MaintenanceOptions& options = context_.rules();
  return Stripes{
      .objects = kStripeObjectsPerSpan * std::max<std::uint64_t>(options.merge_spans_min, 1),
      .brokers = brokers.size(),
      .own = narrow<std::size_t>(own - brokers.begin()),
      .hand_over_ms = kHandOverFactor * std::max<std::int64_t>(options.merge_after / 1ms, 1)};
}

void MergeJob::apply_topic_settings(const api::TopicInfo& topic, MergeRules& rules) {
  rules.extent_ms_max = extent_ms_max(context_, topic);
  const api::TopicSettings& wanted = rules_of(context_, topic);
  rules.region_bytes = context_.rules().merge_region_bytes;
  rules.memory_weight = memory_weight_of(context_, topic);
  rules.run_bytes_max = context_.rules().merge_segment_bytes / rules.memory_weight;
  rules.is_compacted = wanted.compact;
  const std::int64_t lag_ms = wanted.compact ? wanted.compaction_lag_ms_max : INT64_MAX;
  const std::int64_t after_ms = context_.rules().merge_after / 1ms;
  // Compaction goes by the wall clock too, which may be a little ahead of the cluster's.
  rules.share.compacted_from_ms =
      wanted.compact ? std::min(unmerged_lag_ms(context_.rules()), lag_ms / 2) - after_ms
                     : INT64_MAX;
  if (lag_ms < INT64_MAX) {
    // Like retention, max.compaction.lag.ms counts from the youngest record of a span.
    const std::int64_t extent = std::max(lag_ms / kPartOfRetention, after_ms);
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
  if (!rules.only_what_must_move)
    round.aborted_bytes_left = std::min(pass_bytes, context_.space.for_tidying());
  WEIR_CO_TRY(co_await merge(round, rules));
  if (round.refusal) co_return std::unexpected(*round.refusal);
  backlog_bytes_.set(narrow<std::int64_t>(backlog - std::min(backlog, round.merged.bytes)));
  // What cannot be merged must not bring the next round at once.
  if (!window || round.merged.flush_bytes == 0) co_return false;
  co_return window->more;
}

rt::Task<std::optional<api::PartitionRef>> MergeJob::next_partition(Walk& walk, MergeRules& rules) {
  while (context_.may_go_on()) {
    if (walk.topic && walk.next_partition < walk.topic->partitions) {
      if (++walk.visited % kPartitionsPerSlice == 0) co_await rt::yield(context_.loop);
      const api::PartitionRef at{walk.topic->id, PartitionIndex(walk.next_partition++)};
      const api::BrokerInfo* preferred =
          api::preferred_broker(context_.state().brokers(), api::partition_key(at));
      if (preferred == nullptr) break;
      rules.preferred = preferred->node_id;
      rules.share.has_partition = preferred->incarnation == context_.proposer.incarnation();
      if (rules.share.has_partition || rules.share.stripes) co_return at;
    } else {
      walk.topic = walk.topics.next(context_.state());
      if (!walk.topic) break;
      walk.next_partition = 0;
      apply_topic_settings(*walk.topic, rules);
    }
  }
  co_return std::nullopt;
}

Offset MergeJob::first_offset(const api::PartitionRef& at, const MergeRules& rules) const {
  if (rules.share.has_partition) return free_from(at);
  const auto known = flushes_from_.find(at);
  return known == flushes_from_.end() ? Offset(0) : known->second;
}

/// Flushes are only ever appended, so none can appear below the place that was found before.
rt::Task<void> MergeJob::find_flushes(api::PartitionRef at, const MergeRules& rules,
                                      Offsets& found) {
  Offset from = first_offset(at, rules);
  std::size_t skipped = 0;
  for (bool more = true; more && context_.may_go_on();) {
    more = false;
    context_.state().visit_spans(at, from, [&](const state::SpanInfo& span) {
      if (is_passing_flush(span, rules)) return false;
      from = offset_after(span);
      more = ++skipped % kMergeSpansPerPartition == 0;
      return !more;
    });
    if (more) co_await rt::yield(context_.loop);
  }
  if (skipped >= kSkippedSpansMin || flushes_from_.contains(at))
    found[at] = flushes_from_[at] = from;
}

rt::Task<MergeSurvey> MergeJob::survey(MergeRules& rules) {
  MergeSurvey found;
  Offsets flushes_from;
  Walk walk;
  while (const auto at = co_await next_partition(walk, rules)) {
    if (!rules.share.has_partition) co_await find_flushes(*at, rules, flushes_from);
    std::optional<Offset> from = first_offset(*at, rules);
    while (from && context_.may_go_on()) {
      from = found.add_spans(context_.state(), *at, rules, *from, kMergeSpansPerPartition);
      if (from) co_await rt::yield(context_.loop);
    }
  }
  // This forgets the partitions that are gone.
  flushes_from_ = std::move(flushes_from);
  co_return found;
}

rt::Task<Result<void>> MergeJob::merge(Round& round, MergeRules& rules) {
  Walk walk;
  while (const auto at = co_await next_partition(walk, rules))
    WEIR_CO_TRY(co_await merge_partition(round, *at, rules));
  WEIR_CO_TRY(co_await finish_pass(round, round.of_flushes));
  co_return co_await finish_pass(round, round.of_merged);
}

rt::Task<Result<void>> MergeJob::merge_partition(Round& round, api::PartitionRef at,
                                                 const MergeRules& rules) {
  Offset first_planned(INT64_MAX);
  std::optional<Offset> from = first_offset(at, rules);
  while (from && context_.may_go_on()) {
    MergePlan plan = plan_merge(context_.state(), at, rules, *from, kMergeSpansPerPartition);
    for (MergeRun& run : plan.runs) {
      first_planned = std::min(first_planned, run.base);
      WEIR_CO_TRY(co_await add_to_pass(round, std::move(run)));
    }
    from = plan.next;
    if (from) co_await rt::yield(context_.loop);
  }
  if (!rules.share.has_partition || !context_.state().has_aborted(at)) co_return Result<void>{};
  co_return co_await drop_aborted(round, at, rules, first_planned);
}

rt::Task<Result<void>> MergeJob::drop_aborted(Round& round, api::PartitionRef at,
                                              const MergeRules& rules, Offset end) {
  AbortedSearch search{.begin = free_from(at),
                       .end = end,
                       .next_marker = free_from(at),
                       .transactions_max = kPartitionsPerSlice};
  while (round.aborted_bytes_left > 0 && context_.may_go_on()) {
    MergePlan plan = plan_without_aborted(context_.state(), at, rules, search);
    for (MergeRun& run : plan.runs) {
      search.begin = run.end;
      if (run.bytes > context_.space.for_tidying() || round.aborted_bytes_left == 0) continue;
      round.aborted_bytes_left -= std::min(round.aborted_bytes_left, run.bytes);
      WEIR_CO_TRY(co_await add_to_pass(round, std::move(run)));
    }
    if (!plan.next) break;
    search.next_marker = *plan.next;
    co_await rt::yield(context_.loop);
  }
  co_return Result<void>{};
}

rt::Task<Result<void>> MergeJob::add_to_pass(Round& round, MergeRun run) {
  const std::uint64_t memory = memory_of(run.spans.size(), run.bytes, 1);
  const state::SpanInfo& first = run.spans.front();
  Pass& pass = first.object.is_final ? round.of_merged : round.of_flushes;
  if (pass.memory + memory > round.pass_bytes) WEIR_CO_TRY(co_await finish_pass(round, pass));
  pass.memory += memory;
  pass.runs.push_back(std::move(run));
  co_return Result<void>{};
}

rt::Task<Result<void>> MergeJob::finish_pass(Round& round, Pass& pass) {
  Pass full = std::exchange(pass, {});
  if (full.runs.empty()) co_return Result<void>{};
  const auto turn = co_await context_.turn->take();
  std::erase_if(full.runs, [&](const MergeRun& run) {
    return run.base < free_from(run.at) ||
           context_.state().spans_digest(run.at, run.base, run.end) != run.digest;
  });
  const std::uint64_t spare_bytes = round.pass_bytes - std::min(round.pass_bytes, full.memory);
  Result<void> done = co_await writer_.write(std::move(full.runs), spare_bytes, round.merged);
  if (done || !done.error().is(ErrorCode::configuration)) co_return done;
  // A store that refuses some objects must not keep the other passes from theirs.
  if (!round.refusal) round.refusal = done.error();
  co_return Result<void>{};
}

}  // namespace weir::engine
