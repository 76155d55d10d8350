#include "engine/transactions/transactions.h"

#include "api/limits.h"
#include "base/narrow.h"
#include "engine/groups/group_proposals.h"
#include "engine/log/outcomes.h"
#include "engine/transactions/end_proposal.h"
#include "state/commands/begin_transaction.h"
#include "state/commands/init_transactional_id.h"

namespace weir::engine {

namespace {

using api::Refusal;

Error given_up() {
  return {ErrorCode::timed_out, "the request was given up before the commit log took it"};
}

api::PairOutcome pair_outcome(const Result<state::CommandOutcome>& command) {
  const api::Outcome outcome = item_outcome(command, 1);
  if (!outcome.ok()) return {outcome};
  return {outcome,
          {ProducerId(command->items[0].value),
           ProducerEpoch(narrow<std::int16_t>(command->items[1].value))}};
}

}  // namespace

Transactions::Transactions(TransactionParts parts, CommittedOffsets& offsets)
    : parts_(parts),
      offsets_(offsets),
      committed_(parts.ends_counter("how=\"committed\"")),
      aborted_(parts.ends_counter("how=\"aborted\"")),
      looks_again_(parts.metrics.counter(
          "weir_transaction_commands_repeated_total",
          "Commands of transactions that were made again because the state had changed")) {}

rt::Task<Transactions::Folded> Transactions::propose(std::function<Proposal()> make,
                                                     api::ClientWait wait) {
  while (!wait.is_over(parts_.loop.now())) {
    Folded outcome = co_await parts_.proposer.propose(make(), wait.deadline);
    if (!outcome || outcome->refusal != Refusal::guard_mismatch) co_return outcome;
    looks_again_.add();
  }
  co_return std::unexpected(given_up());
}

rt::Task<api::Outcome> Transactions::check(const api::TransactionClaim& claim, MonoTime deadline) {
  if (claim.id.empty() || claim.id.size() > api::kTransactionalIdBytesMax)
    co_return api::Outcome{.refusal = Refusal::malformed};
  if (parts_.state().level() >= state::kLevel2) co_return api::Outcome{};
  if (auto proved = co_await parts_.follower.barrier(deadline); !proved)
    co_return api::Outcome{.failure = proved.error()};
  if (parts_.state().level() >= state::kLevel2) co_return api::Outcome{};
  co_return api::Outcome{.refusal = Refusal::unsupported_level};
}

/// Where there are other brokers, the client's last step may have gone to one of them. A read of
/// the log is cheaper and faster than an entry that is refused.
rt::Task<api::Outcome> Transactions::check_and_catch_up(const api::TransactionClaim& claim,
                                                        MonoTime deadline) {
  const api::Outcome checked = co_await check(claim, deadline);
  if (!checked.ok() || parts_.state().brokers().size() == 1) co_return checked;
  if (auto proved = co_await parts_.follower.barrier(deadline); !proved)
    co_return api::Outcome{.failure = proved.error()};
  co_return checked;
}

/// An open transaction is aborted by a command in front, which normally shares the entry.
/// `aborting` then gets the outcome of that command.
Proposal Transactions::init_proposal(const api::TransactionClaim& claim, std::int32_t timeout_ms,
                                     std::shared_ptr<OutcomeWait>& aborting) {
  state::command::InitTransactionalId command{.transactional_id = claim.id,
                                              .producer_id = claim.pair.id.value,
                                              .producer_epoch = claim.pair.epoch.value,
                                              .timeout_ms = timeout_ms};
  const state::TransactionalId* id = parts_.ids().find(claim.id);
  if (id == nullptr) return make_perishable(command);
  command.guard_opened = narrow<std::int64_t>(id->opened.value);
  if (id->open && (!claim.pair.is_set() || claim.pair == id->current)) {
    aborting = std::make_shared<OutcomeWait>(parts_.loop);
    parts_.proposer.submit(
        end_proposal(parts_.state(), {id->name, id->current}, parts_.loop.wall_now()), aborting);
  }
  return make_perishable(command);
}

rt::Task<api::PairOutcome> Transactions::init(api::TransactionClaim claim, std::int32_t timeout_ms,
                                              api::ClientWait wait) {
  if (auto checked = co_await check_and_catch_up(claim, wait.deadline); !checked.ok())
    co_return api::PairOutcome{checked};
  while (!initialising_.insert(claim.id).second)
    if (!co_await init_ended_.wait_until(wait.deadline))
      co_return api::PairOutcome{{.failure = given_up()}};
  std::shared_ptr<OutcomeWait> aborting;
  const Folded outcome =
      co_await propose([&] { return init_proposal(claim, timeout_ms, aborting); }, wait);
  if (aborting && aborting->applied()) {
    aborted_.add();
    parts_.logger.info("transaction_fenced", {{"id", logged_id(claim.id)}});
  }
  initialising_.erase(claim.id);
  init_ended_.notify_all();
  co_return pair_outcome(outcome);
}

rt::Task<api::Outcome> Transactions::begin(api::TransactionClaim claim, api::ClientWait wait) {
  if (auto checked = co_await check_and_catch_up(claim, wait.deadline); !checked.ok())
    co_return checked;
  claim.protocol = api::TransactionProtocol::first;
  // The transaction that is open here may have ended elsewhere, so only a fresh state can say yes.
  if (find_transaction(claim).ok()) {
    if (parts_.state().brokers().size() == 1)
      if (auto proved = co_await parts_.follower.barrier(wait.deadline); !proved)
        co_return api::Outcome{.failure = proved.error()};
    if (find_transaction(claim).ok()) co_return api::Outcome{};
  }
  const auto make = [&] {
    const state::TransactionalId* id = parts_.ids().find(claim.id);
    return make_perishable(state::command::BeginTransaction{
        .transactional_id = claim.id,
        .producer_id = claim.pair.id.value,
        .producer_epoch = claim.pair.epoch.value,
        .guard_began = id == nullptr ? 0 : narrow<std::int64_t>(id->began.value)});
  };
  co_return sole_outcome(co_await propose(make, wait));
}

/// In the second protocol the fold alone judges the epoch, which rises with each transaction.
api::JoinOutcome Transactions::find_transaction(const api::TransactionClaim& claim) const {
  const state::TransactionalId* id = parts_.ids().find(claim.id);
  const Refusal refusal = state::judge_pair(id, claim.pair);
  if (claim.protocol == api::TransactionProtocol::second && id && id->current.id == claim.pair.id)
    return {{}, state::kAnyTransaction};
  if (refusal != Refusal::none) return {{.refusal = refusal}};
  if (!id->open) return {{.refusal = Refusal::not_in_transaction}};
  return {{}, state::transaction_begun_at(id->began)};
}

rt::Task<api::JoinOutcome> Transactions::join(api::TransactionClaim claim, api::ClientWait wait) {
  if (api::JoinOutcome found = find_transaction(claim); found.ok()) co_return found;
  if (auto checked = co_await check(claim, wait.deadline); !checked.ok())
    co_return api::JoinOutcome{checked};
  if (auto proved = co_await parts_.follower.barrier(wait.deadline); !proved)
    co_return api::JoinOutcome{{.failure = proved.error()}};
  if (wait.is_over(parts_.loop.now())) co_return api::JoinOutcome{{.failure = given_up()}};
  co_return find_transaction(claim);
}

rt::Task<std::vector<api::Outcome>> Transactions::commit_offsets(
    api::TransactionClaim claim, api::MemberId from, std::vector<api::OffsetToCommit> offsets,
    api::ClientWait wait) {
  using Outcomes = std::vector<api::Outcome>;
  // A broker that was paused reads a request and the close of its connection at the same moment.
  // Without the barrier, the command would be under way before the close is known here.
  if (claim.protocol == api::TransactionProtocol::first)
    if (auto checked = co_await check_and_catch_up(claim, wait.deadline); !checked.ok())
      co_return Outcomes(offsets.size(), checked);
  while (!wait.is_over(parts_.loop.now())) {
    const api::JoinOutcome joined = co_await join(claim, wait);
    if (!joined.ok()) co_return Outcomes(offsets.size(), joined);
    Outcomes outcomes =
        co_await offsets_.commit_in({claim.pair, joined.transaction}, from, offsets, wait.deadline);
    if (outcomes.empty() || outcomes.front().refusal != Refusal::not_in_transaction)
      co_return outcomes;
    looks_again_.add();
  }
  co_return Outcomes(offsets.size(), {.failure = given_up()});
}

rt::Task<api::PairOutcome> Transactions::end(api::TransactionClaim claim,
                                             api::TransactionState outcome, api::ClientWait wait) {
  if (auto checked = co_await check_and_catch_up(claim, wait.deadline); !checked.ok())
    co_return api::PairOutcome{checked};
  const Ending ending{std::move(claim.id), claim.pair, outcome,
                      claim.protocol == api::TransactionProtocol::first
                          ? state::EndedBy::first_protocol
                          : state::EndedBy::second_protocol};
  const api::PairOutcome ended = pair_outcome(co_await propose(
      [&] { return end_proposal(parts_.state(), ending, parts_.loop.wall_now()); }, wait));
  if (ended.ok()) (outcome == api::TransactionState::committed ? committed_ : aborted_).add();
  co_return ended;
}

rt::Task<api::Outcome> Transactions::force_abort(api::ProducerPair pair, api::ClientWait wait) {
  std::optional<Position> began;
  while (!wait.is_over(parts_.loop.now())) {
    if (auto proved = co_await parts_.follower.barrier(wait.deadline); !proved)
      co_return api::Outcome{.failure = proved.error()};
    const state::TransactionalId* id = parts_.ids().find(pair.id);
    // The operator meant the transaction that was open at the first look, and no later one.
    if (id == nullptr || !id->open || began.value_or(id->began) != id->began)
      co_return api::Outcome{};
    if (id->current != pair) co_return api::Outcome{.refusal = Refusal::invalid_producer_epoch};
    began = id->began;
    const api::Outcome outcome = sole_outcome(co_await parts_.proposer.propose(
        end_proposal(parts_.state(), {id->name, pair}, parts_.loop.wall_now()), wait.deadline));
    if (outcome.ok()) aborted_.add();
    if (outcome.refusal != Refusal::guard_mismatch && outcome.refusal != Refusal::not_found)
      co_return outcome;
  }
  co_return api::Outcome{.failure = given_up()};
}

std::optional<api::TransactionInfo> Transactions::describe(std::string_view id) const {
  const state::TransactionalId* found = parts_.ids().find(id);
  if (found == nullptr) return std::nullopt;
  return api::TransactionInfo{summary_of(*found), parts_.state().open_partitions(found->current.id),
                              parts_.state().pending_groups(found->current.id)};
}

void Transactions::visit_all(
    const std::function<bool(const api::TransactionSummary&)>& visit) const {
  parts_.ids().visit_all([&](const state::TransactionalId& id) { return visit(summary_of(id)); });
}

void Transactions::visit_open(
    const std::function<bool(const api::TransactionSummary&)>& visit) const {
  parts_.ids().visit_open([&](const state::TransactionalId& id) { return visit(summary_of(id)); });
}

}  // namespace weir::engine
