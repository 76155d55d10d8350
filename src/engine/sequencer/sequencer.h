// Sequencer: this broker's part in writing the commit log together with the others.
//
// It tells the entry writer when to write, and for whom. Where requests are free, every broker
// writes its own commands at once, and only the pushes of entries remain.
//
// Used on the engine's loop. Its life is `start`, `will_leave`, `stop`, `join`.
#pragma once

#include "engine/sequencer/beat_keeper.h"
#include "engine/sequencer/entry_relay.h"
#include "engine/sequencer/offer_desk.h"
#include "engine/sequencer/offer_sender.h"

namespace weir::engine {

class Sequencer final : public EntrySchedule {
 public:
  explicit Sequencer(SequencerParts parts);

  void start() { sender_.start(); }
  /// Hands the role to the next broker. This one's commands are still written.
  void will_leave();
  void stop();
  /// The mesh must have been stopped.
  rt::Task<void> join();

  void on_folded(const state::EntryView& entry);
  void reloaded() { desk_.state_changed(); }
  /// Folds what the sequencer knows to be committed. Returns false if there is none but this
  /// broker, or if it does not say.
  rt::Task<bool> follow_tail();
  BeatKeeper& beats() { return beats_; }

  std::optional<MonoTime> next_entry() override;
  bool writes_for_all() const override;
  std::vector<Offer> begin_entry() override;
  void end_entry(Ending ending) override;

 private:
  std::vector<OfferDesk::Waiting> waiting(bool with_own) const;
  EntryTiming::Pace pace() const;

  SequencerParts parts_;
  EntryTiming timing_;
  SequencerChoice choice_;
  EntryRelay relay_;
  OfferDesk desk_;
  OfferSender sender_;
  BeatKeeper beats_;
  Gauge& is_sequencer_;
};

}  // namespace weir::engine
