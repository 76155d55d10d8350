#include "engine/transactions/transaction_timeouts.h"

#include <algorithm>
#include <tuple>

#include "base/narrow.h"
#include "engine/transactions/end_proposal.h"

namespace weir::engine {

namespace {

constexpr Duration kRoundMin = 250ms;
/// The clock must be advanced this often.
constexpr Duration kRoundMax = 1s;
constexpr Duration kRoundPerTransaction = 20us;
/// Wall clocks may have jumped, and the client may be about to reconnect. So a broker watches each
/// transaction at least this long, or for its whole time-out.
constexpr Duration kWatchedMin = 10s;
/// A round proposes at most this much, and the next one waits for its outcomes.
constexpr std::size_t kAbortsPerRoundMax = 1'000;
constexpr std::size_t kMarkerBytesPerRoundMax = 4u << 20;

}  // namespace

class TransactionTimeouts::Aborts final : public ProposalSink {
 public:
  explicit Aborts(Counter& timed_out) : timed_out_(timed_out) {}
  void on_outcome(const state::CommandOutcome& outcome) override {
    --pending;
    if (outcome.status == state::CommandStatus::applied) timed_out_.add();
  }
  void on_failure(const Error&) override { --pending; }

  std::size_t pending = 0;

 private:
  Counter& timed_out_;
};

TransactionTimeouts::TransactionTimeouts(TransactionParts parts, const Options& options)
    : parts_(parts),
      clock_(parts.loop, parts.follower, parts.proposer, options),
      aborts_(std::make_shared<Aborts>(parts.ends_counter("how=\"timed_out\""))),
      changed_(parts.loop),
      ids_(parts.metrics.gauge("weir_transactional_ids",
                               "Transactional ids that the cluster remembers")),
      open_(parts.metrics.gauge("weir_transactions_open", "Open transactions of the cluster")),
      oldest_seconds_(parts.metrics.gauge("weir_transaction_oldest_seconds",
                                          "For how long the oldest transaction has been open")),
      aborted_ranges_(parts.metrics.gauge(
          "weir_transaction_aborted_ranges",
          "Pairs of aborted transaction and partition whose records are still stored")) {}

void TransactionTimeouts::state_changed() {
  const state::StateCounts counts = parts_.state().counts();
  ids_.set(narrow<std::int64_t>(counts.transactional_ids));
  open_.set(narrow<std::int64_t>(counts.open_transactions));
  aborted_ranges_.set(narrow<std::int64_t>(counts.aborted_ranges));
  if (idle_ && counts.open_transactions > 0) changed_.notify_all();
}

void TransactionTimeouts::stop() {
  stopping_ = true;
  changed_.notify_all();
}

rt::Task<void> TransactionTimeouts::run() {
  started_at_ = parts_.follower.next();
  while (!stopping_) {
    clock_.advance();
    watch();
    if (aborts_->pending == 0) abort_due();
    idle_ = watched_.empty();
    if (idle_) co_await changed_.wait();  // Notified by `state_changed` and `stop`.
    idle_ = false;
    // Most transactions end within a round, and are never looked at.
    if (!stopping_) co_await changed_.wait_until(parts_.loop.now() + round());
  }
}

Duration TransactionTimeouts::round() const {
  if (aborts_->pending > 0) return kRoundMin;
  return std::clamp(kRoundPerTransaction * std::ssize(watched_), kRoundMin, kRoundMax);
}

Duration TransactionTimeouts::inherited_age(const state::TransactionalId& id) const {
  if (id.began >= started_at_) return {};
  const state::State& state = parts_.state();
  const std::int64_t by_cluster =
      state.clock_ms() - state.folded_by_ms(id.began).value_or(state.clock_ms());
  const std::int64_t by_wall =
      parts_.loop.wall_now().value - std::max<std::int64_t>(id.began_ms, 0);
  const std::int64_t most = id.timeout_ms - kWatchedMin / 1ms;
  return std::max<std::int64_t>(std::min({by_cluster, by_wall, most}), 0) * 1ms;
}

void TransactionTimeouts::watch() {
  const std::vector<Watched> before = std::exchange(watched_, {});
  watched_.reserve(parts_.ids().open_count());
  auto known = before.begin();
  const std::int64_t wall_ms = parts_.loop.wall_now().value;
  std::int64_t oldest_ms = 0;
  parts_.ids().visit_open([&](const state::TransactionalId& id) {
    const auto key = std::tie(id.began, id.current.id);
    while (known != before.end() && std::tie(known->began, known->producer) < key) ++known;
    const bool seen = known != before.end() && std::tie(known->began, known->producer) == key;
    const MonoTime since = seen ? known->since : clock_.now() - inherited_age(id);
    watched_.push_back({id.began, id.current.id, since, since + id.timeout_ms * 1ms});
    oldest_ms = std::max<std::int64_t>(oldest_ms, (clock_.now() - since) / 1ms);
    // An alert must not end with a restart, and nothing is aborted by this age.
    if (id.began < started_at_ && id.began_ms >= 0)
      oldest_ms = std::max(oldest_ms, wall_ms - id.began_ms);
    return true;
  });
  oldest_seconds_.set(oldest_ms / 1000);
}

void TransactionTimeouts::abort_due() {
  std::size_t marker_bytes = 0;
  const state::TransactionalId* first = nullptr;
  for (const Watched& watched : watched_) {
    if (aborts_->pending == kAbortsPerRoundMax || marker_bytes >= kMarkerBytesPerRoundMax) break;
    if (clock_.now() < watched.due) continue;
    const state::TransactionalId& id = *parts_.ids().find(watched.producer);
    if (clock_.now() < watched.due + kOthersLater &&
        !is_preferred(parts_.state(), parts_.proposer.incarnation(), id.name))
      continue;
    Proposal proposal = end_proposal(parts_.state(), {id.name, id.current}, parts_.loop.wall_now());
    // It has grown on a broker that was allowed larger entries. It must not hold up the others.
    if (const std::size_t bytes = bytes_of(proposal); bytes > parts_.proposer.command_bytes_max()) {
      parts_.logger.error(
          "transaction_too_large_to_abort",
          {{"id", logged_id(id.name)},
           {"bytes", bytes},
           {"advice", "raise max_payload of the NATS servers and restart a broker"}});
      continue;
    }
    marker_bytes += proposal.inline_data.size();
    if (!parts_.proposer.submit(std::move(proposal), aborts_)) break;
    if (++aborts_->pending == 1) first = &id;
  }
  if (first == nullptr) return;
  parts_.logger.info("transactions_timed_out", {{"count", aborts_->pending},
                                                {"first", logged_id(first->name)},
                                                {"timeout_ms", first->timeout_ms}});
}

}  // namespace weir::engine
