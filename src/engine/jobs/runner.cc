#include "engine/jobs/runner.h"

namespace weir::engine {

namespace {
std::string label(const Job& job) { return "job=\"" + std::string(job.name()) + "\""; }

/// By this broker's clock, which may be wrong: it only decides when jobs first run.
Duration cluster_age(const CoreJobContext& context) {
  constexpr std::int64_t kYearMs = 8'760h / 1ms;
  const std::int64_t now = context.loop.wall_now().value;
  const std::int64_t first = context.state().folded_by_ms(Position(0)).value_or(now);
  return std::clamp<std::int64_t>(now - first, 0, kYearMs) * 1ms;
}
}  // namespace

Runner::Slot::Slot(std::unique_ptr<Job> j, CoreJobContext& context)
    : job(std::move(j)),
      rounds(context.metrics.counter("weir_maintenance_rounds_total", "Rounds of maintenance",
                                     label(*job))),
      failures(context.metrics.counter("weir_maintenance_failures_total",
                                       "Rounds of maintenance that failed", label(*job))),
      seconds(context.metrics.histogram("weir_maintenance_round_seconds",
                                        "Time of a round of maintenance", 1e-6, label(*job))) {}

Runner::Runner(CoreJobContext& context)
    : context_(context), wake_(context.loop), scope_(context.loop) {}

rt::Task<void> Runner::run() {
  context_.started_at = context_.state().position().value_or(Position(0));
  for (std::unique_ptr<Slot>& slot : jobs_) scope_.spawn(repeat(*slot));
  co_await scope_.join();
}

void Runner::stop() {
  context_.stopping = true;
  wake_.notify_all();
}

rt::Task<void> Runner::repeat(Slot& slot) {
  MonoTime next = context_.loop.now() + slot.job->first_pause(cluster_age(context_));
  while (!context_.stopping) {
    // Only `stop` notifies, so this is the pause between two rounds.
    co_await wake_.wait_until(next);
    next = context_.loop.now() + slot.job->period();
    if (!context_.may_go_on()) continue;
    if (!context_.state().is_registered(context_.proposer.incarnation())) continue;
    auto more = co_await round(slot);
    next = context_.loop.now() + (more && *more ? Duration(0) : slot.job->period());
  }
}

rt::Task<Result<bool>> Runner::round(Slot& slot) {
  if (slot.running) co_return false;
  slot.running = true;
  MonoTime begun = context_.loop.now();
  auto more = co_await slot.job->run_once();
  slot.running = false;
  slot.rounds.add();
  slot.seconds.observe(static_cast<std::uint64_t>((context_.loop.now() - begun) / 1us));
  if (!more) {
    slot.failures.add();
    slot.last_error = describe(more.error());
    context_.logger.warn("maintenance_failed",
                         {{"job", slot.job->name()}, {"error", slot.last_error}});
  }
  co_return more;
}

std::vector<api::Status> Runner::status() const {
  std::vector<api::Status> all;
  all.reserve(jobs_.size());
  for (const std::unique_ptr<Slot>& slot : jobs_)
    all.push_back({{"job", std::string(slot->job->name())},
                   {"rounds", slot->rounds.value()},
                   {"failures", slot->failures.value()},
                   {"last_error", slot->last_error}});
  return all;
}

rt::Task<Result<bool>> Runner::run_now(std::string name) {
  for (std::unique_ptr<Slot>& slot : jobs_)
    if (slot->job->name() == name) co_return co_await round(*slot);
  co_return fail(ErrorCode::not_found, "no job is called " + name);
}

}  // namespace weir::engine
