// OfferDesk: the offers that other brokers have handed to this one, as their sequencer.
//
// The desk changes, renumbers and judges nothing. It holds an offer until its position is folded,
// and then answers and forgets it. An owner whose commands were not in that entry will offer them
// again at once, so the next entry waits briefly for it. If this broker cannot write, it refuses
// all offers, and their owners turn to the next broker.
//
// Used on the engine's loop. Tested in sequencer_test.cc.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "engine/sequencer/entry_relay.h"
#include "engine/sequencer/messages.h"
#include "engine/sequencer/sequencer_choice.h"

namespace weir::engine {

class OfferDesk {
 public:
  /// What one broker has waiting for the next position.
  struct Waiting {
    Incarnation owner;
    MonoTime since;
    std::optional<MonoTime> records_since;
  };

  OfferDesk(SequencerParts parts, SequencerChoice& choice, EntryRelay& relay);

  std::vector<Waiting> waiting() const;
  /// Appends the offers of a broker that `waiting` has just named.
  void append_offers(Incarnation owner, std::vector<Offer>& out) const;
  /// Returns until when the next entry should wait for offers that are about to come again.
  MonoTime expects_until() const;

  /// Call this right after each fold and reload.
  void state_changed();
  /// Call this when the broker may have become unable to write.
  void check_ability();

 private:
  struct Held {
    Offer offer;
    MonoTime since;
    std::optional<MonoTime> records_since;
  };
  struct Guest {
    Position at;
    Nonce previous;
    std::vector<Held> held;
    std::size_t bytes = 0;
    /// These commands missed their entry, and are expected again until `expected_until`.
    std::optional<Waiting> missed;
    MonoTime expected_until{};
  };
  rt::Task<Result<BytesChain>> on_offer(Incarnation from, SharedBytes bytes);
  Result<Position> hold(Incarnation from, SharedBytes bytes, bool& continues);
  void pass_position(Incarnation owner, Guest& guest);
  bool is_for_next(const Guest& guest) const;

  SequencerParts parts_;
  SequencerChoice& choice_;
  EntryRelay& relay_;
  std::map<Incarnation, Guest> guests_;
  /// Counts how often all offers were dropped.
  std::uint64_t clearances_ = 0;
  rt::Event changed_;
  Counter& taken_;
};

}  // namespace weir::engine
