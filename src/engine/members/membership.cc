#include "engine/members/membership.h"

#include <algorithm>

#include "engine/members/own_endpoints.h"
#include "state/commands/deregister_broker.h"
#include "state/commands/expire_broker.h"
#include "state/commands/register_broker.h"
#include "state/commands/vouch.h"

namespace weir::engine {

namespace {
/// How often the others are looked at; bounds how long after a kill a name stays in Metadata
/// answers.
constexpr Duration kTick = 250ms;
constexpr Duration kProposeWait = 10s;
/// What a broker whose address refuses has to show that it lives, also by a new connection.
constexpr Duration kRefusedSilence = 3s;
/// So much sooner a broker vouches whose connections may end before it does.
constexpr Duration kHastyVouch = 1s;
/// A store that stalls again and again must not keep the dead in the cluster: a peer that got no
/// sign through while this many of ours were folded, three sessions' worth, is lost all the same.
constexpr std::uint64_t kOwnVouchersMax = 9;
}  // namespace

/// Null if the command was not queued.
std::shared_ptr<OutcomeWait> Membership::send(Proposal proposal) {
  auto sent = std::make_shared<OutcomeWait>(parts_.loop);
  return parts_.proposer.submit(std::move(proposal), sent) ? sent : nullptr;
}

Membership::Membership(Parts parts, const Options& options)
    : parts_(parts), options_(options), wake_(parts.loop) {}

Proposal Membership::registration() const {
  state::command::RegisterBroker command;
  std::optional<Position> at = parts_.follower.state().position();
  command.folded_position = at ? static_cast<std::int64_t>(at->value) : -1;
  command.requested_node_id = options_.node_id ? options_.node_id->value : -1;
  command.former_node_id = node_id_ ? node_id_->value : -1;
  command.zone = options_.zone;
  command.shared_identity = options_.shared_identity;
  command.software_version = options_.software_version;
  command.feature_level_min = 1;
  command.feature_level_max = kCommandVersion;
  command.session_timeout_ms = static_cast<std::int32_t>(options_.session_timeout / 1ms);
  for (const api::BrokerEndpoint& e : options_.endpoints) {
    auto& out = command.endpoints.emplace_back();
    out.listener = e.listener;
    out.protocol = e.protocol;
    out.host = e.host;
    out.port = e.port;
  }
  const std::string trouble = peer_endpoint_trouble(options_, parts_.follower.state().brokers());
  if (!trouble.empty()) {
    command.endpoints.pop_back();
    const api::BrokerEndpoint& peer = options_.endpoints.back();
    parts_.logger.warn("peer_address_left_out",
                       {{"address", rt::Endpoint{peer.host, peer.port}.text()}, {"why", trouble}});
  }
  return make_proposal(command);
}

rt::Task<Result<NodeId>> Membership::register_self(MonoTime deadline) {
  while (!stopping_) {
    if (!registration_) {
      Incarnation self = parts_.random.id128<Incarnation>();
      if (parts_.witness) WEIR_CO_TRY(co_await parts_.witness->announce(self));
      registration_ = std::make_shared<OutcomeWait>(parts_.loop);
      parts_.proposer.restart_as(self, registration(), registration_);
    }
    if (!registration_->done()) {
      if (co_await registration_->wait_until(deadline)) continue;
      co_return fail(ErrorCode::timed_out,
                     "the commit log did not take this broker's registration in time");
    }
    const Result<state::CommandOutcome> outcome = std::exchange(registration_, nullptr)->take();
    if (!outcome) co_return std::unexpected(outcome.error());
    const api::Refusal refusal = outcome->refusal;
    // The state decides: a reload hides the outcome, and an expiry may have followed it.
    if (const auto* self = parts_.follower.state().broker(parts_.proposer.incarnation()))
      co_return note_registered(self->info.node_id);
    if (refusal != api::Refusal::none && refusal != api::Refusal::stale_registration)
      co_return fail(ErrorCode::configuration, "the cluster refused this broker's registration: " +
                                                   std::string(to_string(refusal)));
    // Somebody was forgotten between our last fold and this command; what we have folded by now is
    // new enough.
  }
  co_return fail(ErrorCode::cancelled, "the broker is stopping");
}

NodeId Membership::note_registered(NodeId node_id) {
  node_id_ = node_id;
  registered_ = true;
  last_vouch_ = parts_.loop.now();
  parts_.decisions.record(last_vouch_, DecisionKind::registration,
                          {node_id.value, static_cast<std::int64_t>(parts_.follower.next().value)});
  parts_.logger.info("registered", {{"node_id", node_id.value},
                                    {"incarnation", parts_.proposer.incarnation().hex()}});
  return node_id;
}

void Membership::on_folded(const state::EntryView& entry) {
  auto note_wrote = [this](Incarnation broker) {
    if (auto seen = seen_.find(broker); seen != seen_.end()) seen->second.wrote = parts_.loop.now();
  };
  note_wrote(entry.header.writer);
  for (const state::CommandGroup& group : entry.groups) note_wrote(group.incarnation);
  check_own_registration();
}

void Membership::check_own_registration() {
  const state::State& state = parts_.follower.state();
  // A replacement may register long after the expiry, so this is asked until we are back.
  if (node_id_ && !leaving_ && !state.is_registered(parts_.proposer.incarnation())) {
    registered_ = false;
    if (superseded())
      parts_.follower.halt(
          "another broker registered with this broker's node id or advertised address; this one "
          "stops serving. Give each broker its own --node-id and --advertise");
    wake_.notify_all();
  }
}

std::string Membership::why_unregistered() const {
  for (const api::BrokerInfo& other : parts_.follower.state().brokers())
    if (node_id_ && other.node_id == *node_id_)
      return "another broker (incarnation " + other.incarnation.hex() + ") holds its node id " +
             std::to_string(node_id_->value) + " now";
  return "the others expired it: they heard nothing of it for longer than its session time-out, or "
         "for some seconds in which its advertised address refused them";
}

bool Membership::superseded() const {
  return std::ranges::any_of(parts_.follower.state().brokers(), [&](const api::BrokerInfo& other) {
    return takes_our_place(other, options_);
  });
}

rt::Task<void> Membership::run() {
  rt::Scope beside(parts_.loop);
  beside.spawn(keep_vouching());
  while (!stopping_) {
    co_await wake_.wait_until(parts_.loop.now() + kTick);
    if (stopping_ || leaving_ || !parts_.follower.halted().empty()) continue;
    co_await tick();
  }
  co_await beside.join();
}

/// A peer vouches at a third of the session, and we notice a stall at most a third later, so a
/// sixth leaves it time to get through after a stall that we did not call one.
bool Membership::stalled() const {
  const Duration stood = parts_.loop.now() - last_tick_ - kTick;
  return std::max(parts_.proposer.stalled_for(), stood) >= options_.session_timeout / 6;
}

/// A task of its own, because judging the others may wait for the log longer than a session.
rt::Task<void> Membership::keep_vouching() {
  while (!stopping_) {
    last_tick_ = parts_.loop.now();
    co_await wake_.wait_until(last_tick_ + kTick);
    const MonoTime now = parts_.loop.now();
    if (stalled()) last_stall_ = now;
    if (voucher_ && voucher_->done()) {
      if (voucher_->applied()) ++vouchers_folded_;
      voucher_ = nullptr;
    }
    if (stopping_ || leaving_ || !registered_ || voucher_) continue;
    // Where nothing else is left to write, a voucher finds out whether the log works again.
    const bool probe = parts_.proposer.pending() == 0 && parts_.proposer.stalled_for() > 0ms;
    if (!probe && (alone() || now - last_vouch_ < vouch_interval())) continue;
    last_vouch_ = now;
    voucher_ = send(make_proposal(state::command::Vouch{}));
  }
}

Duration Membership::vouch_interval() const {
  Duration usual = options_.session_timeout / 3;
  return hastens_ && parts_.peers ? std::min(usual, kHastyVouch) : usual;
}

rt::Task<void> Membership::tick() {
  if (!registered_) {
    co_await register_again();
    co_return;
  }
  MonoTime now = parts_.loop.now();
  if (parts_.peers)
    parts_.peers->watch(parts_.follower.state().brokers(), parts_.proposer.incarnation());
  if (alone()) {
    seen_.clear();
    co_return;
  }
  co_await expire_lost(now);
}

rt::Task<void> Membership::register_again() {
  if (!registration_)
    parts_.logger.warn("registering_again", {{"incarnation", parts_.proposer.incarnation().hex()},
                                             {"why", why_unregistered()}});
  auto registered = co_await register_self(parts_.loop.now() + kProposeWait);
  if (!registered)
    parts_.logger.warn("registration_failed", {{"error", describe(registered.error())}});
}

const char* Membership::reason_to_expire(const api::BrokerInfo& broker, MonoTime now) const {
  auto seen = seen_.find(broker.incarnation);
  if (seen == seen_.end() || seen->second.sign != broker.last_sign) return nullptr;
  if (parts_.peers) {
    std::optional<MonoTime> since = parts_.peers->refuses_since(broker.incarnation);
    if (since && now - std::max(*since, seen->second.wrote) >= kRefusedSilence)
      return "its address refuses and it writes nothing";
  }
  const bool outrun = vouchers_folded_ - seen->second.own_vouchers >= kOwnVouchersMax;
  MonoTime silent_since = seen->second.at;
  if (!outrun) silent_since = stalled() ? now : std::max(silent_since, last_stall_);
  if (now - silent_since >= std::chrono::milliseconds(broker.session_timeout_ms))
    return "session time-out";
  return nullptr;
}

rt::Task<void> Membership::expire_lost(MonoTime now) {
  std::vector<std::pair<Incarnation, Position>> suspects;
  for (const api::BrokerInfo& broker : parts_.follower.state().brokers()) {
    if (broker.incarnation == parts_.proposer.incarnation()) continue;
    const Seen fresh{broker.last_sign, now, now, vouchers_folded_};
    Seen& seen = seen_.try_emplace(broker.incarnation, fresh).first->second;
    if (seen.sign != broker.last_sign) seen = fresh;
    if (seen.expiry && seen.expiry->done()) seen.expiry = nullptr;
    if (parts_.witness || reason_to_expire(broker, now))
      suspects.emplace_back(broker.incarnation, broker.last_sign);
  }
  std::erase_if(
      seen_, [&](const auto& item) { return !parts_.follower.state().is_registered(item.first); });
  for (auto [incarnation, sign] : suspects) {
    bool dead = parts_.witness && co_await parts_.witness->is_dead(incarnation);
    auto it = seen_.find(incarnation);
    if (it == seen_.end() || it->second.sign != sign || it->second.expiry) continue;
    const state::BrokerState* broker = parts_.follower.state().broker(incarnation);
    if (!broker) continue;
    const char* why = dead ? "its lock is free" : reason_to_expire(broker->info, now);
    if (!why) continue;
    // Without the proof of being at the tail, silence may be our own: a store outage hides every
    // voucher.
    if (!co_await parts_.follower.barrier(parts_.loop.now() + kProposeWait)) continue;
    broker = parts_.follower.state().broker(incarnation);
    it = seen_.find(incarnation);
    if (!broker || it == seen_.end() || broker->info.last_sign != sign) continue;
    // It may have written, or accepted a connection, meanwhile.
    if (!dead && !reason_to_expire(broker->info, parts_.loop.now())) continue;
    parts_.decisions.record(parts_.loop.now(), DecisionKind::expiry,
                            {broker->info.node_id.value, static_cast<std::int64_t>(sign.value)});
    state::command::ExpireBroker command;
    command.incarnation = Uuid::from_bytes(incarnation.view());
    command.voucher_position = static_cast<std::int64_t>(sign.value);
    parts_.logger.info("expiring_broker", {{"node_id", broker->info.node_id.value}, {"why", why}});
    it->second.expiry = send(make_proposal(command));
  }
}

rt::Task<void> Membership::deregister(MonoTime deadline) {
  if (!registered_) co_return;
  leaving_ = true;
  const Incarnation self = parts_.proposer.incarnation();
  // By our command, or by a peer that took our silence for death: then the command has no outcome.
  auto here = [&] { return parts_.follower.state().is_registered(self); };
  const std::shared_ptr<OutcomeWait> sent = send(make_proposal(state::command::DeregisterBroker{}));
  while (sent && !sent->done() && here() && parts_.follower.halted().empty() &&
         parts_.loop.now() < deadline)
    co_await parts_.follower.progress().wait_until(std::min(deadline, parts_.loop.now() + kTick));
  if (here())
    parts_.logger.warn("deregistration_failed",
                       {{"advice", "the log took no entry in time; the others will expire it"}});
  registered_ = false;
}

void Membership::stop() {
  stopping_ = true;
  if (registration_) registration_->interrupt();
  wake_.notify_all();
}

}  // namespace weir::engine
