#include "engine/maintenance/retention_job.h"

#include "engine/limits.h"
#include "engine/maintenance/retention.h"

#include "engine/maintenance/topic_cursor.h"

namespace weir::engine {

namespace {
constexpr std::size_t kTopicCostInPartitions = 16;
}  // namespace

RetentionJob::RetentionJob(JobContext& context, ClockJob& clock)
    : context_(context),
      clock_(clock),
      advanced_(context.metrics.counter("weir_retention_starts_advanced_total",
                                        "Starts of partitions that retention moved up")) {}

rt::Task<Result<bool>> RetentionJob::run_once() {
  watch_.sweep(context_.loop.now());
  auto waits = co_await walk();
  if (!waits || !*waits) co_return waits;
  auto advanced = co_await clock_.catch_up();
  if (!advanced || !*advanced) co_return advanced;
  WEIR_CO_TRY(co_await walk());
  co_return false;
}

Offset RetentionJob::watched_end(const api::PartitionRef& at, const api::TopicSettings& rules) {
  if (!needs_watching(context_.state(), at, rules)) return Offset(0);
  const Offset end = context_.state().partition(at)->end;
  return watch_.note(at, {end, context_.loop.now(), context_.loop.wall_now()}, rules.retention_ms);
}

rt::Task<Result<bool>> RetentionJob::walk() {
  const WallMillis wall = context_.loop.wall_now();
  const std::int32_t defaults_version = context_.state().defaults_version();
  bool waits = false;
  state::command::AdvanceStart command;
  TopicCursor topics;
  std::size_t looked = 0;
  while (context_.may_go_on()) {
    std::optional<api::TopicInfo> topic = topics.next(context_.state());
    if (!topic) break;
    // Reading a topic's settings costs as much as many of its partitions.
    looked += kTopicCostInPartitions;
    if (looked % kPartitionsPerSlice < kTopicCostInPartitions) co_await rt::yield(context_.loop);
    const bool mine = is_mine(context_, topic->id.view());
    if (!mine && waits) continue;
    api::TopicSettings rules = rules_of(context_, *topic);
    for (std::int32_t p = 0; p < topic->partitions && context_.may_go_on(); ++p) {
      if (++looked % kPartitionsPerSlice == 0) co_await rt::yield(context_.loop);
      api::PartitionRef at{topic->id, PartitionIndex(p)};
      std::optional<Offset> start = retained_start(
          context_.state(), at, rules, mine ? watched_end(at, rules) : Offset(INT64_MAX));
      waits =
          waits || waits_for_clock(context_.state(), at, start.value_or(Offset(0)), rules, wall);
      if (!start || !mine) continue;
      auto& item = command.partitions.emplace_back();
      item.topic_id = at.topic;
      item.partition = p;
      item.start_offset = start->value;
      item.guard_start = context_.state().partition(at)->start.value;
      item.guard_defaults_version = defaults_version;
      item.guard_config_version = topic->config_version;
      if (command.partitions.size() >= kItemsPerCommandMax)
        WEIR_CO_TRY(co_await propose(std::exchange(command, {})));
    }
  }
  if (!command.partitions.empty()) WEIR_CO_TRY(co_await propose(std::move(command)));
  co_return waits;
}

rt::Task<Result<void>> RetentionJob::propose(state::command::AdvanceStart command) {
  if (!has_level_2(context_)) {
    // The fold ignores this guard, so it is checked here, as late as can be.
    WEIR_CO_TRY(co_await context_.follower.barrier(context_.loop.now() + kJobProposeWait));
    if (command.partitions.front().guard_defaults_version != context_.state().defaults_version())
      co_return Result<void>{};
  }
  auto outcome = co_await context_.proposer.propose(make_proposal(command),
                                                    context_.loop.now() + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "advancing starts");
  // What was refused has changed since, and is looked at again in the next round.
  for (const state::ItemOutcome& item : outcome->items)
    if (item.refusal == api::Refusal::none) advanced_.add();
  co_return Result<void>{};
}

}  // namespace weir::engine
