#include "engine/log/proposer.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "engine/log/outcome_wait.h"

namespace weir::engine {

Proposer::Proposer(Parts parts, Incarnation incarnation)
    : parts_(parts),
      queue_(incarnation),
      writer_(parts, {.queue = queue_, .make_room = [this](const Error& why) { make_room(why); }}) {
}

void Proposer::restart_as(Incarnation incarnation, Proposal registration,
                          std::shared_ptr<ProposalSink> sink) {
  state::CommandOutcome gone;
  gone.incarnation = queue_.incarnation();
  gone.status = state::CommandStatus::refused;
  gone.refusal = api::Refusal::not_registered;
  for (PendingCommand& pending :
       queue_.renumber(incarnation, {std::move(registration), std::move(sink)}))
    if (pending.sink) pending.sink->on_outcome(gone);
  writer_.wake();
}

void Proposer::reloaded() {
  std::optional<CommandCounter> last = parts_.follower.state().last_counter(incarnation());
  std::size_t unknown = queue_.size();
  if (last && *last < queue_.first()) unknown = 0;
  if (last && *last >= queue_.first())
    unknown = std::min<std::size_t>(queue_.size(), last->value - queue_.first().value + 1);
  drop_front(unknown);
  no_room_.reset();
  queue_.position_folded();
  writer_.wake();
}

/// Drops the first commands and tells their sinks that the outcome is unknown.
void Proposer::drop_front(std::size_t count) {
  state::CommandOutcome lost;
  lost.incarnation = incarnation();
  lost.status = state::CommandStatus::repeat;
  std::vector<PendingCommand> dropped;
  dropped.reserve(count);
  for (std::size_t i = 0; i < count; ++i) dropped.push_back(queue_.pop_front());
  for (PendingCommand& pending : dropped)
    if (pending.sink) pending.sink->on_outcome(lost);
}

Result<void> Proposer::enqueue(Proposal proposal, std::shared_ptr<ProposalSink> sink) {
  if (!parts_.follower.halted().empty())
    return fail(ErrorCode::unavailable, parts_.follower.halted());
  if (writer_.stopping()) return fail(ErrorCode::unavailable, "the broker is stopping");
  WEIR_TRY(queue_.push({std::move(proposal), std::move(sink), parts_.loop.now()}));
  writer_.wake();
  return {};
}

bool Proposer::submit(Proposal proposal, std::shared_ptr<ProposalSink> sink) {
  return enqueue(std::move(proposal), std::move(sink)).has_value();
}

rt::Task<Result<state::CommandOutcome>> Proposer::propose(Proposal proposal, MonoTime deadline) {
  auto wait = std::make_shared<OutcomeWait>(parts_.loop);
  const bool dies_at_deadline = proposal.dies_at_deadline;
  WEIR_CO_TRY(enqueue(std::move(proposal), wait));
  if (!co_await wait->wait_until(deadline)) {
    if (dies_at_deadline && !withdraw(*wait)) wait->abandon();
    co_return fail(ErrorCode::timed_out, "the commit log at " + parts_.log.describe() +
                                             " did not take the change in time");
  }
  Result<state::CommandOutcome> outcome = wait->take();
  if (outcome && outcome->status == state::CommandStatus::repeat)
    co_return fail(ErrorCode::timed_out,
                   "the broker stopped, or the log was truncated, before it could see what became "
                   "of the change");
  co_return outcome;
}

rt::Task<void> Proposer::run() {
  queue_.limit_to(command_bytes_max());
  co_await writer_.run();
  drop_front(queue_.size());
}

/// Commands that do not fit must not hold up those that would: deleting a topic takes a few bytes
/// and frees space. If a create may still land, an empty entry has to fill its position first.
void Proposer::make_room(const Error& error) {
  if (queue_.begin_empty_offers())
    no_room_ = error;
  else
    shed_largest(error);
}

void Proposer::shed_largest(const Error& error) {
  // Nobody would repeat a command without a sink, so it waits until the disk has space again.
  const auto which =
      error.is(ErrorCode::too_large) ? CommandQueue::Which::any : CommandQueue::Which::with_sink;
  for (PendingCommand& pending : queue_.take_largest(which))
    if (pending.sink) pending.sink->on_failure(error);
}

void Proposer::on_folded(const state::Folded& folded) {
  for (const state::CommandOutcome& outcome : folded.outcomes) {
    if (queue_.first().value == 0 || outcome.incarnation != incarnation()) continue;
    if (outcome.status == state::CommandStatus::repeat ||
        outcome.status == state::CommandStatus::ahead)
      continue;
    if (outcome.refusal == api::Refusal::not_registered)
      continue;  // Stays pending until membership registers again.
    // A stopping broker has given these commands up, and the sequencer wrote them all the same.
    if (queue_.empty() && writer_.stopping()) break;
    if (queue_.empty() || outcome.counter != queue_.first()) {
      parts_.follower.halt(
          "the log holds commands of this broker that it did not write; another process uses the "
          "same incarnation id. Restart this broker");
      break;
    }
    writer_.note_answered();
    no_room_.reset();
    PendingCommand done = queue_.pop_front();
    if (outcome.refusal != api::Refusal::none)
      parts_.decisions.record(parts_.loop.now(), DecisionKind::refusal,
                              {static_cast<std::int64_t>(outcome.refusal), done.proposal.type,
                               static_cast<std::int64_t>(outcome.counter.value)});
    done.proposal = {};  // The sink asks whether anybody still holds the records that it lent.
    if (done.sink) done.sink->on_outcome(outcome);
  }
  queue_.position_folded();
  if (auto error = std::exchange(no_room_, std::nullopt)) shed_largest(*error);
  // What is left must be offered for the next position.
  writer_.wake();
}

}  // namespace weir::engine
