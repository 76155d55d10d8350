#include "engine/sequencer/offer_desk.h"

#include <algorithm>
#include <functional>
#include <string>

#include "engine/limits.h"
#include "engine/log/entry_plan.h"
#include "state/commands/append_spans.h"

namespace weir::engine {

namespace {

/// An owner has this long to fold an entry and offer again what was not in it.
constexpr Duration kOfferAgainWait = 100ms;
constexpr Duration kAbilityCheck = 50ms;
/// An offer is forgotten after this time, which no owner waits for.
constexpr Duration kOfferHeldMax = 4 * kBudgetBeatMax;
/// Beyond these limits an offer is not continued; the entry could not take more anyway. Together
/// with the memory of the links they bound what is held.
constexpr std::size_t kHeldBytesMax = 2 * kCommandBytesMax;
constexpr std::size_t kHeldOffersMax = kEntryCommandsMax;

bool has_records(const Offer& offer) {
  return std::ranges::any_of(offer.group.commands, [](const state::EncodedCommand& command) {
    return command.type == state::command::AppendSpans::kType;
  });
}

}  // namespace

OfferDesk::OfferDesk(SequencerParts parts, SequencerChoice& choice, EntryRelay& relay)
    : parts_(parts),
      choice_(choice),
      relay_(relay),
      changed_(parts.loop),
      taken_(parts.metrics.counter("weir_offers_taken_total",
                                   "Offers of commands that other brokers handed to this one")) {
  if (peers::Mesh* mesh = parts.roster.mesh())
    mesh->serve(peers::Kind::offer, std::bind_front(&OfferDesk::on_offer, this));
}

rt::Task<Result<BytesChain>> OfferDesk::on_offer(Incarnation from, SharedBytes bytes) {
  bool continues = false;
  const Result<Position> at = hold(from, std::move(bytes), continues);
  if (!at) co_return std::unexpected(at.error());
  if (continues) co_return BytesChain();
  const std::uint64_t clearances = clearances_;
  const MonoTime give_up = parts_.loop.now() + kOfferHeldMax;
  while (parts_.follower.next() <= *at && clearances == clearances_ &&
         parts_.loop.now() < give_up) {
    co_await changed_.wait_until(parts_.loop.now() + kAbilityCheck);
    check_ability();
  }
  if (*at < parts_.follower.next()) co_return encode_position(parts_.follower.next());
  if (auto guest = guests_.find(from); guest != guests_.end() && guest->second.at == *at)
    guests_.erase(guest);
  const std::string_view why = choice_.inability();
  co_return fail(ErrorCode::unavailable, std::string(why.empty() ? "it wrote no entry" : why));
}

Result<Position> OfferDesk::hold(Incarnation from, SharedBytes bytes, bool& continues) {
  if (const std::string_view why = choice_.inability(); !why.empty())
    return fail(ErrorCode::unavailable, std::string(why));
  Result<OfferMessage> message = decode_offer(std::exchange(bytes, {}));
  if (!message) return std::unexpected(message.error());
  const state::EntryHeader& header = message->header;
  if (header.writer != from || parts_.log.guards_floor())
    return fail(ErrorCode::invalid_argument, "the offer is not for this broker's log");
  continues = message->continues;
  taken_.add();

  std::size_t all_bytes = bytes_of(message->offer);
  for (const auto& [owner, each] : guests_) all_bytes += each.bytes;
  const MonoTime now = parts_.loop.now();
  Guest& guest = guests_[from];
  Held held{std::move(message->offer), now, std::nullopt};
  if (has_records(held.offer)) held.records_since = now;
  if (!continues) {
    if (guest.missed) held.since = guest.missed->since;
    if (guest.missed && held.records_since)
      held.records_since = guest.missed->records_since.value_or(now);
    guest = {.at = header.position, .previous = header.previous};
  }
  const bool follows = !continues || (guest.at == header.position && !guest.held.empty());
  if (follows && (all_bytes <= kHeldBytesMax || !continues) && guest.held.size() < kHeldOffersMax) {
    guest.bytes += bytes_of(held.offer);
    guest.held.push_back(std::move(held));
  }
  if (guest.at < parts_.follower.next()) pass_position(from, guest);
  relay_.heard_of(header.position);
  parts_.writer.wake();
  return header.position;
}

bool OfferDesk::is_for_next(const Guest& guest) const {
  return !guest.held.empty() && guest.at == parts_.follower.next() &&
         guest.previous == parts_.follower.state().nonce();
}

std::vector<OfferDesk::Waiting> OfferDesk::waiting() const {
  std::vector<Waiting> all;
  for (const auto& [owner, guest] : guests_) {
    if (!is_for_next(guest)) continue;
    const auto records = std::ranges::find_if(
        guest.held, [](const Held& held) { return held.records_since.has_value(); });
    all.push_back({owner, guest.held.front().since,
                   records == guest.held.end() ? std::nullopt : records->records_since});
  }
  return all;
}

void OfferDesk::append_offers(Incarnation owner, std::vector<Offer>& out) const {
  for (const Held& held : guests_.at(owner).held) out.push_back(held.offer);
}

MonoTime OfferDesk::expects_until() const {
  MonoTime until{};
  for (const auto& [owner, guest] : guests_)
    if (guest.missed) until = std::max(until, guest.expected_until);
  return until;
}

/// Drops the offers of a position that is folded, and notes what the entry left out.
void OfferDesk::pass_position(Incarnation owner, Guest& guest) {
  const std::optional<CommandCounter> applied = parts_.follower.state().last_counter(owner);
  for (const Held& held : std::exchange(guest.held, {})) {
    const state::CommandGroup& group = held.offer.group;
    if (!applied || group.first.value + group.commands.size() - 1 <= applied->value) continue;
    if (!guest.missed) guest.missed = {owner, held.since, std::nullopt};
    if (!guest.missed->records_since) guest.missed->records_since = held.records_since;
    guest.expected_until = parts_.loop.now() + kOfferAgainWait;
  }
  guest.bytes = 0;
}

void OfferDesk::state_changed() {
  if (guests_.empty() && !changed_.has_waiters()) return;
  for (auto& [owner, guest] : guests_)
    if (guest.at < parts_.follower.next()) pass_position(owner, guest);
  const MonoTime now = parts_.loop.now();
  std::erase_if(guests_, [&](const auto& each) {
    return each.second.held.empty() && now >= each.second.expected_until;
  });
  changed_.notify_all();
}

void OfferDesk::check_ability() {
  if (choice_.inability().empty()) return;
  guests_.clear();
  ++clearances_;
  changed_.notify_all();
}

}  // namespace weir::engine
