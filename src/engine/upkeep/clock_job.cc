#include "engine/upkeep/clock_job.h"

#include <algorithm>

#include "state/commands/advance_clock.h"
#include "state/commands/append_spans.h"
#include "state/commands/end_transaction.h"
#include "state/limits.h"

namespace weir::engine {

namespace {
/// A difference from the cluster's clock that somebody should look at.
constexpr std::int64_t kSkewToReportMs = 600'000;
/// How often to look whether this broker's clock, which it has not told yet, can be told.
constexpr Duration kFirstClockInterval = 1s;
constexpr Duration kCatchUpPause = 1s;
}  // namespace

Duration ClockJob::period() const {
  Duration interval = std::min(context_.rules().clock_interval, context_.rules().retention_check);
  return told_ ? interval : std::min(interval, kFirstClockInterval);
}

void ClockJob::on_folded(const state::EntryView& entry) {
  for (const state::CommandGroup& group : entry.groups)
    for (const state::EncodedCommand& command : group.commands)
      records_arrived_ |= command.type == state::command::AppendSpans::kType ||
                          command.type == state::command::EndTransaction::kType;
}

rt::Task<Result<bool>> ClockJob::run_once() {
  MonoTime now = context_.loop.now();
  // A large step counts only once it was claimed for a while.
  bool due = !told_ || is_ahead_ || records_arrived_ ||
             now - *told_ >= context_.rules().clock_interval_idle;
  if (!due || context_.state().counts().topics == 0) co_return false;
  WEIR_CO_TRY(co_await report_clock());
  co_return false;
}

rt::Task<Result<bool>> ClockJob::catch_up() {
  if (told_ && context_.loop.now() - *told_ < std::min(period(), kCatchUpPause)) co_return false;
  const std::int64_t before = context_.state().clock_ms();
  WEIR_CO_TRY(co_await report_clock());
  co_return context_.state().clock_ms() > before;
}

rt::Task<Result<void>> ClockJob::report_clock() {
  const MonoTime now = context_.loop.now();
  records_arrived_ = false;
  told_ = now;
  std::int64_t wall = context_.loop.wall_now().value;
  state::command::AdvanceClock command{.wall_ms = settled_.read(WallMillis(wall), now)};
  auto outcome = co_await context_.proposer.propose(make_proposal(command), now + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "telling the clock");
  // A cluster that was never told the time has none to differ from.
  if (context_.state().clock_ms() == 0) co_return Result<void>{};
  std::int64_t skew = wall - context_.state().clock_ms();
  bool off = skew > kSkewToReportMs || skew < -kSkewToReportMs;
  if (off && !warned_)
    context_.logger.warn("clock_differs_from_cluster",
                         {{"own_ms", wall},
                          {"cluster_ms", context_.state().clock_ms()},
                          {"remedy", "synchronise the clocks of the brokers"}});
  warned_ = off;
  is_ahead_ = skew > state::kClockStepMaxMs;
  co_return Result<void>{};
}

}  // namespace weir::engine
