#include "engine/upkeep/truncation_job.h"

#include <algorithm>
#include <utility>

#include "base/narrow.h"

namespace weir::engine {

namespace {
constexpr Duration kFollowPauseMax = 1h;
/// The pause between two requests for a snapshot while none loads.
constexpr Duration kFailingPause = 10min;
/// A cluster is quiet if it has written fewer entries than this since its last snapshot.
constexpr std::uint64_t kQuietEntriesMax = 100;

bool has_broker_of_level_1(const state::State& state) {
  return std::ranges::any_of(state.brokers(), [&](const api::BrokerInfo& broker) {
    return state.broker(broker.incarnation)->level_max < state::kLevel2;
  });
}
}  // namespace

TruncationJob::TruncationJob(CoreJobContext& context, const DigestWatch& digests,
                             Snapshotter& snapshotter)
    : context_(context),
      snapshotter_(snapshotter),
      snapshots_(context, digests),
      wait_(context),
      floor_gauge_(
          context.metrics.gauge("weir_log_floor", "Position below which log entries may be gone")),
      removals_(context.metrics.counter("weir_log_removals_total",
                                        "Runs that removed entries below the floor")) {}

Duration TruncationJob::period() const {
  const Duration interval = context_.rules().truncate_interval;
  return failed_ ? interval : std::min(interval, kFirstRoundAfter);
}

rt::Task<Result<bool>> TruncationJob::run_once() {
  Result<void> done = co_await (is_mine(context_, "truncation") ? truncate() : follow_floor());
  failed_ = !done;
  if (!done) co_return std::unexpected(done.error());
  co_return false;
}

rt::Task<Result<void>> TruncationJob::truncate() {
  if (!in_charge_) WEIR_CO_TRY(co_await read_floor());
  in_charge_ = true;
  if (is_disputed(context_.state())) co_return Result<void>{};
  WEIR_CO_TRY(co_await wait_.inherit());
  // On a full disk one step may fail for want of the space that the next one frees.
  const Result<void> raised = co_await raise();
  const Result<void> removed = co_await remove_below();
  const Result<void> tidied = co_await snapshots_.remove_old();
  ask_for_snapshots();
  WEIR_CO_TRY(raised);
  WEIR_CO_TRY(removed);
  WEIR_CO_TRY(tidied);
  co_return co_await wait_.save();
}

/// The floor is no part of the state. It is read while it can have moved, ever more rarely.
rt::Task<Result<void>> TruncationJob::follow_floor() {
  in_charge_ = false;
  const MonoTime now = context_.loop.now();
  const Position reachable = below_inline_data(noted_floor(context_.state()));
  if (std::exchange(reachable_, reachable) != reachable) {
    follow_pause_ = period();
    follow_at_ = std::min(follow_at_, now + follow_pause_);
  }
  if (reachable <= floor_ || now < follow_at_) co_return Result<void>{};
  follow_pause_ = std::min(follow_pause_ * 2, kFollowPauseMax);
  follow_at_ = now + follow_pause_;
  co_return co_await read_floor();
}

rt::Task<Result<void>> TruncationJob::read_floor() {
  auto floor = co_await context_.log.read_floor();
  if (!floor) co_return with_context(floor.error(), "reading the floor");
  floor_ = std::max(floor_, *floor);
  floor_gauge_.set(narrow<std::int64_t>(floor_.value));
  wait_.note_published(floor_);
  co_return Result<void>{};
}

Position TruncationJob::below_inline_data(Position floor) const {
  return std::min(floor, context_.state().oldest_inline().value_or(floor));
}

void TruncationJob::ask_for_snapshots() {
  const Position wanted = context_.waste.wanted_floor();
  if (std::max(floor_, snapshots_.possible_floor()) >= wanted) return;
  if (snapshots_.keeps_failing() && context_.loop.now() - asked_at_ < kFailingPause) return;
  asked_at_ = context_.loop.now();
  const auto& noted = context_.state().noted_snapshots();
  const Position covered = noted.empty() ? Position(0) : noted.back().position.next();
  // In a quiet cluster a pause before the second one would change nothing.
  const bool only_second_lacks =
      covered >= wanted && context_.follower.next().value - covered.value < kQuietEntriesMax;
  snapshotter_.request(only_second_lacks || context_.space.is_short()
                           ? Snapshotter::Haste::soon
                           : Snapshotter::Haste::after_usual_pause);
}

rt::Task<Result<void>> TruncationJob::raise() {
  const std::uint64_t step_min =
      floor_ < context_.waste.wanted_floor() ? 1 : context_.rules().truncate_entries_min;
  if (below_inline_data(snapshots_.possible_floor()).value < floor_.value + step_min ||
      !co_await context_.guard.may_destroy())
    co_return Result<void>{};
  auto proven = co_await snapshots_.proven_floor();
  if (!proven) co_return std::unexpected(proven.error());
  const Position to = below_inline_data(*proven);
  if (to <= floor_ || !co_await context_.guard.may_destroy()) co_return Result<void>{};
  auto raised = co_await context_.log.raise_floor(to);
  if (!raised) co_return with_context(raised.error(), "raising the floor");
  // What counts is what the log says: only from now on is the floor known to be published.
  WEIR_CO_TRY(co_await read_floor());
  context_.logger.info("log_floor_raised", {{"floor", floor_.value}});
  co_return Result<void>{};
}

rt::Task<Result<void>> TruncationJob::remove_below() {
  Position ripe = wait_.ripe();
  // A removal right up to the floor lets a file log move the entries above it to another file,
  // where such a broker would not find them (docs/formats/file-log.md).
  if (ripe.value > 0 && has_broker_of_level_1(context_.state())) ripe = Position(ripe.value - 1);
  if (ripe <= removed_below_) co_return Result<void>{};
  co_await context_.pacer.take(0);
  if (!co_await context_.guard.may_destroy()) co_return Result<void>{};
  auto removed = co_await context_.log.remove(Position(0), Position(ripe.value - 1));
  if (!removed) co_return with_context(removed.error(), "removing log entries");
  removed_below_ = ripe;
  removals_.add();
  co_return Result<void>{};
}

}  // namespace weir::engine
