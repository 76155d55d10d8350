#include "engine/sequencer/entry_relay.h"

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "api/peer_endpoint.h"
#include "engine/sequencer/messages.h"

namespace weir::engine {

namespace {

using peers::Kind;

/// A push that is passed on may come this much later than the news of it.
constexpr Duration kPushWait = 30ms;
constexpr std::uint64_t kEarlyPushesMax = 64;
constexpr Duration kEarlyPushWait = 10s;
constexpr Duration kTailWait = 1s;
constexpr Duration kFailedReadPause = 100ms;

}  // namespace

EntryRelay::EntryRelay(SequencerParts parts)
    : parts_(parts),
      scope_(parts.loop),
      pushed_(parts.metrics.counter("weir_log_entries_pushed_total",
                                    "Entries that this broker folded as another one sent them")),
      tails_(parts.metrics.counter("weir_log_tails_told_total",
                                   "Barriers that the sequencer proved for this broker")) {
  if (peers::Mesh* mesh = parts.roster.mesh()) {
    mesh->serve(Kind::entry, std::bind_front(&EntryRelay::on_push, this));
    mesh->serve(Kind::tail, std::bind_front(&EntryRelay::on_tail, this));
  }
}

/// The entry may be the one with which this broker leaves, so the roster's lists do not serve.
void EntryRelay::push(const state::EntryView& entry) {
  peers::Mesh* mesh = parts_.roster.mesh();
  if (!mesh) return;
  const SharedBytes head =
      entry.inline_bytes > 0 ? entry.whole.slice(0, entry.inline_offset) : entry.whole;
  std::map<std::string, Incarnation> relays;
  for (const api::BrokerInfo& broker : parts_.follower.state().brokers()) {
    if (broker.incarnation == entry.header.writer || broker.incarnation == parts_.roster.self() ||
        !api::peer_endpoint_of(broker) || !mesh->reachable(broker.incarnation))
      continue;
    if (broker.zone && broker.zone != parts_.options.zone)
      relays.try_emplace(*broker.zone, broker.incarnation);
    else
      mesh->tell(broker.incarnation, Kind::entry, encode_push({.head = head}));
  }
  for (const auto& [zone, relay] : relays)
    mesh->tell(relay, Kind::entry, encode_push({.head = head, .pass_on = true}));
}

rt::Task<Result<BytesChain>> EntryRelay::on_push(Incarnation, SharedBytes bytes) {
  const Result<PushMessage> message = decode_push(bytes);
  if (!message) co_return std::unexpected(message.error());
  const Result<state::EntryView> entry = state::decode_entry(message->head);
  if (!entry) co_return std::unexpected(entry.error());
  if (message->pass_on) {
    for (const api::BrokerInfo* neighbour : parts_.roster.neighbours())
      if (neighbour->incarnation != parts_.roster.self())
        parts_.roster.mesh()->tell(neighbour->incarnation, Kind::entry,
                                   encode_push({.head = message->head}));
  }
  // An entry behind a gap waits here while the gap is read. If it were dropped, a broker whose
  // reads take longer than a beat would never catch up.
  Follower& follower = parts_.follower;
  const Position at = entry->header.position;
  if (follower.next() < at && at.value - follower.next().value <= kEarlyPushesMax) {
    heard_of(at);
    const MonoTime give_up = parts_.loop.now() + kEarlyPushWait;
    while (follower.next() < at && !stopping_ && parts_.loop.now() < give_up)
      co_await follower.progress().wait_until(give_up);
  }
  if (follower.take_pushed(*entry))
    pushed_.add();
  else
    heard_of(at.next());
  co_return BytesChain();
}

void EntryRelay::heard_of(Position next) {
  heard_ = std::max(heard_, next);
  if (!behind() || stopping_ || catching_up_) return;
  catching_up_ = true;
  scope_.spawn(catch_up());
}

rt::Task<void> EntryRelay::catch_up() {
  Follower& follower = parts_.follower;
  auto goes_on = [&] { return behind() && !stopping_ && follower.halted().empty(); };
  const MonoTime push_due = parts_.loop.now() + kPushWait;
  while (goes_on() && parts_.loop.now() < push_due)
    co_await follower.progress().wait_until(push_due);
  while (goes_on()) {
    const Position wanted = heard_;
    const Result<bool> found = co_await follower.read_next();
    if (!found) co_await rt::sleep_for(parts_.loop, kFailedReadPause);
    // The store decides. An absence refutes only what was heard before the read began.
    if (!found || (!*found && follower.next() < wanted)) break;
  }
  const bool gave_up = behind();
  heard_ = Position(0);
  catching_up_ = false;
  if (!gave_up) co_return;
  parts_.writer.wake();
  follower.progress().notify_all();
}

rt::Task<Result<BytesChain>> EntryRelay::on_tail(Incarnation from, SharedBytes) {
  // Our own barriers may be waiting for a broker's answer, and this one would wait behind them. If
  // only later brokers are answered, nobody waits in a circle.
  const state::BrokerState* asker = parts_.follower.state().broker(from);
  const state::BrokerState* self = parts_.follower.state().broker(parts_.roster.self());
  if (!asker || !self || asker->registered < self->registered)
    co_return fail(ErrorCode::unavailable, "it registered later than the caller");
  WEIR_CO_TRY(co_await parts_.follower.barrier_at_store(parts_.loop.now() + kTailWait));
  co_return encode_position(parts_.follower.next());
}

rt::Task<bool> EntryRelay::follow_tail_of(Incarnation broker) {
  const auto answer =
      co_await parts_.roster.mesh()->call(broker, Kind::tail, {}, parts_.loop.now() + kTailWait);
  if (!answer) co_return false;
  const Result<Position> next = decode_position(*answer);
  if (!next) co_return false;
  heard_of(*next);
  Follower& follower = parts_.follower;
  const MonoTime give_up = parts_.loop.now() + kTailWait;
  while (follower.next() < *next && behind() && !stopping_ && parts_.loop.now() < give_up)
    co_await follower.progress().wait_until(give_up);
  if (follower.next() < *next) co_return false;
  tails_.add();
  co_return true;
}

void EntryRelay::stop() {
  stopping_ = true;
  parts_.follower.progress().notify_all();
}

}  // namespace weir::engine
