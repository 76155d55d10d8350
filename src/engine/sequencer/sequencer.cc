#include "engine/sequencer/sequencer.h"

#include <algorithm>

#include "api/peer_endpoint.h"
#include "base/narrow.h"

namespace weir::engine {

namespace {
/// Brokers that write for themselves share the entries of one beat, but none waits longer.
constexpr Duration kRivalGapMax = 1500ms;
/// A quick refusal of a barrier does no harm, and a slow one must not be waited for again.
constexpr Duration kSlowRefusal = 500ms;
}  // namespace

Sequencer::Sequencer(SequencerParts parts)
    : parts_(parts),
      choice_(parts, timing_),
      relay_(parts),
      desk_(parts, choice_, relay_),
      sender_(parts, choice_, relay_),
      beats_(parts, choice_, timing_),
      is_sequencer_(parts.metrics.gauge(
          "weir_sequencer", "1 if this broker takes itself for the one that writes for all")) {
  parts.writer.attach(*this);
}

void Sequencer::will_leave() {
  choice_.will_leave();
  desk_.check_ability();
  parts_.writer.wake();
}

void Sequencer::stop() {
  will_leave();
  sender_.stop();
  beats_.stop();
  relay_.stop();
}

rt::Task<void> Sequencer::join() {
  co_await sender_.join();
  co_await beats_.join();
  co_await relay_.join();
}

void Sequencer::on_folded(const state::EntryView& entry) {
  const Incarnation writer = entry.header.writer;
  const Incarnation self = parts_.roster.self();
  if (writer == self) relay_.push(entry);
  desk_.state_changed();
  if (!parts_.options.beat.on) return;
  // What was written before this broker registered is history, and a broker that registers or
  // leaves writes that one entry and no more.
  const state::State& state = parts_.follower.state();
  const state::BrokerState* broker = state.broker(writer);
  choice_.note_entry_of(writer);
  const std::optional<Incarnation> sequencer = choice_.other();
  const bool is_sequencer = choice_.applies() && !sequencer;
  is_sequencer_.set(is_sequencer ? 1 : 0);
  if (writer == self || !state.is_registered(self) || !broker ||
      broker->registered == entry.header.position)
    return;
  // The sequencer is no rival, or its successor would leave it turns that nobody takes.
  if (writer != sequencer) timing_.note_rival(writer, parts_.loop.now());
  // A writer without links has told nobody, and the offers here are void until their owners know.
  if (is_sequencer &&
      (!api::peer_endpoint_of(broker->info) || !parts_.roster.mesh()->reachable(writer)))
    relay_.push(entry);
}

rt::Task<bool> Sequencer::follow_tail() {
  const std::optional<Incarnation> sequencer = choice_.other();
  if (!sequencer) co_return false;
  const MonoTime asked = parts_.loop.now();
  if (co_await relay_.follow_tail_of(*sequencer)) co_return true;
  if (parts_.loop.now() - asked >= kSlowRefusal)
    choice_.note_failure(*sequencer, "it does not find the end of the log");
  co_return false;
}

bool Sequencer::writes_for_all() const {
  // Brokers that this one reaches may be unable to reach it, and then write for themselves.
  return choice_.applies() && timing_.rivals(parts_.loop.now()) == 0 &&
         parts_.roster.linked().size() == parts_.follower.state().brokers().size();
}

std::vector<OfferDesk::Waiting> Sequencer::waiting(bool with_own) const {
  const CommandQueue& queue = parts_.queue;
  std::vector<OfferDesk::Waiting> all;
  if (!queue.offers_are_empty()) all = desk_.waiting();
  if (with_own) all.push_back({queue.incarnation(), queue.waits_since(), queue.records_since()});
  return all;
}

EntryTiming::Pace Sequencer::pace() const {
  const BeatOptions& options = parts_.options.beat;
  const Beat& beat = beats_.beat();
  if (options.requests_per_second > 0) return {beat.length(), options.gathering, true};
  if (!options.entries_cost) return {.gathering = options.gathering};
  const Duration gap = options.inline_length.value_or(std::min(beat.length(), kSharedBeatMax));
  const auto rivals = narrow<std::int64_t>(timing_.rivals(parts_.loop.now()));
  // A sequencer tries again soon after a lost create, or one rival could hold up all the others.
  return {std::min(gap * (rivals + 1), kRivalGapMax), options.gathering,
          rivals > 0 && beat.is_inline() && desk_.waiting().empty()};
}

std::optional<MonoTime> Sequencer::next_entry() {
  const bool own = parts_.writer.has_own_work() && !sender_.hand_on();
  if (!parts_.options.beat.on && own) return parts_.loop.now();
  const std::vector<OfferDesk::Waiting> all = waiting(own);
  if (all.empty())
    return parts_.follower.wants_entry() ? std::optional(parts_.loop.now()) : std::nullopt;
  EntryTiming::Waiting records;
  std::size_t takers_here = 0;
  for (const OfferDesk::Waiting& each : all) {
    if (!each.records_since) continue;
    if (!records.records_since || each.records_since < records.records_since)
      records.records_since = each.records_since;
    takers_here += beats_.beat().takers().count(each.owner);
  }
  records.all_records_here = takers_here == beats_.beat().takers().size();
  return std::max(timing_.due(records, pace()), desk_.expects_until());
}

/// Who has waited longest goes first, so a broker that a full entry left out leads the next one.
std::vector<Offer> Sequencer::begin_entry() {
  std::vector<Offer> offers;
  if (!parts_.options.beat.on && desk_.waiting().empty()) {
    if (parts_.writer.has_own_work()) offers.push_back(parts_.queue.offer());
    return offers;
  }
  timing_.note_start(parts_.loop.now(), pace().gap);
  std::vector<OfferDesk::Waiting> all = waiting(parts_.writer.has_own_work());
  std::ranges::stable_sort(all, {}, &OfferDesk::Waiting::since);
  for (const OfferDesk::Waiting& each : all) {
    if (each.owner == parts_.queue.incarnation())
      offers.push_back(parts_.queue.offer());
    else
      desk_.append_offers(each.owner, offers);
  }
  return offers;
}

void Sequencer::end_entry(Ending ending) {
  if (ending == Ending::failed) {
    choice_.note_failure(parts_.roster.self(), {});
    desk_.check_ability();
    parts_.writer.wake();
  } else if (parts_.options.beat.on && parts_.options.beat.entries_cost) {
    if (ending == Ending::won)
      timing_.note_win(parts_.loop.now(), parts_.random);
    else
      timing_.note_loss(parts_.loop.now(), parts_.random);
  }
}

}  // namespace weir::engine
