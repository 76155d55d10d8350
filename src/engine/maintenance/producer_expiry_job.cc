#include "engine/maintenance/producer_expiry_job.h"

#include <algorithm>

#include "base/narrow.h"
#include "base/units.h"

namespace weir::engine {

namespace {
/// Pairs of producer and partition that one command ends, on average; its fold takes some
/// milliseconds.
constexpr std::size_t kPairsPerCommand = 20'000;
/// At level 1 a producer that was forgotten cannot go on with its next sequence, and some clients
/// end over that. Unless a short expiration asks for it, they are forgotten only when memory does.
constexpr std::size_t kPairsKeptAtLevel1 = 100'000;
constexpr std::int64_t kDayMs = 24h / 1ms;
}  // namespace

ProducerExpiryJob::ProducerExpiryJob(JobContext& context, ClockJob& clock)
    : context_(context),
      clock_(clock),
      expired_(context.metrics.counter("weir_producers_expired_total",
                                       "Idle producers that were forgotten")),
      producers_(context.metrics.gauge("weir_producers",
                                       "Idempotent producers that the cluster remembers")),
      pairs_(context.metrics.gauge("weir_producer_partitions",
                                   "Pairs of producer and partition that the cluster remembers")) {}

Duration ProducerExpiryJob::period() const {
  return std::min(context_.rules().producer_expiration_check, kFirstRoundAfter);
}

std::int64_t ProducerExpiryJob::expiration_ms() const {
  const std::string* text =
      api::find_config(context_.state().broker_configs(NodeId(-1)), "producer.id.expiration.ms");
  const std::int64_t set = text ? parse_integer(*text).value_or(0) : 0;
  return set > 0 ? set : context_.rules().producer_expiration / 1ms;
}

state::command::ExpireProducers ProducerExpiryJob::idle_at(std::int64_t now_ms) const {
  const state::State& state = context_.state();
  const state::StateCounts counts = state.counts();
  const std::size_t count_max = std::min(
      kItemsPerCommandMax, kPairsPerCommand * counts.producers / (counts.producer_partitions + 1));
  const std::int64_t idle_since = now_ms - expiration_ms();
  state::command::ExpireProducers command;
  state.visit_idle_producers([&](ProducerId id, Position last) {
    const std::optional<std::int64_t> written = state.folded_by_ms(last);
    if (!written || *written > idle_since) return false;
    command.producers.push_back({id.value, narrow<std::int64_t>(last.value)});
    return command.producers.size() < count_max;
  });
  return command;
}

rt::Task<Result<bool>> ProducerExpiryJob::run_once() {
  const state::StateCounts counts = context_.state().counts();
  producers_.set(narrow<std::int64_t>(counts.producers));
  pairs_.set(narrow<std::int64_t>(counts.producer_partitions));
  const MonoTime now = context_.loop.now();
  const std::int64_t pause_ms =
      std::min<std::int64_t>(context_.rules().producer_expiration_check / 1ms, expiration_ms());
  if (checked_ && (now - *checked_) / 1ms < pause_ms) co_return false;
  auto more = co_await expire();
  if (!more || !*more) checked_ = now;
  co_return more;
}

rt::Task<Result<bool>> ProducerExpiryJob::expire() {
  const state::State& state = context_.state();
  if (!has_level_2(context_) && expiration_ms() >= kDayMs &&
      state.counts().producer_partitions <= kPairsKeptAtLevel1)
    co_return false;
  // An entry without a mark behind it is younger than the last mark.
  bool waits_for_clock = false;
  state.visit_idle_producers([&](ProducerId, Position last) {
    const std::int64_t written = state.folded_by_ms(last).value_or(state.clock_ms());
    waits_for_clock = state.clock_ms() - written < expiration_ms() &&
                      context_.loop.wall_now().value - written >= expiration_ms();
    return false;
  });
  if (waits_for_clock) WEIR_CO_TRY(co_await clock_.catch_up());
  if (!is_mine(context_, "producers")) co_return false;
  const state::command::ExpireProducers command = idle_at(state.clock_ms());
  if (command.producers.empty()) co_return false;
  co_await context_.pacer.take(0);
  auto outcome = co_await context_.proposer.propose(make_proposal(command),
                                                    context_.loop.now() + kJobProposeWait);
  if (!outcome) co_return with_context(outcome.error(), "forgetting idle producers");
  const auto expired =
      std::ranges::count(outcome->items, api::Refusal::none, &state::ItemOutcome::refusal);
  expired_.add(static_cast<std::uint64_t>(expired));
  co_return expired > 0;
}

}  // namespace weir::engine
