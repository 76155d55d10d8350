// SequencerChoice: which broker this one takes for the sequencer.
//
// It is the one that registered first, among those that can be reached and have not failed lately.
// A broker that receives an offer takes it whatever its own choice is, so choices that differ cost
// lost creates but never send a command in circles.
//
// Used on the engine's loop. Tested in sequencer_test.cc.
#pragma once

#include <optional>
#include <string_view>

#include "engine/sequencer/distrust.h"
#include "engine/sequencer/entry_timing.h"
#include "engine/sequencer/sequencer_parts.h"

namespace weir::engine {

class SequencerChoice {
 public:
  SequencerChoice(SequencerParts parts, const EntryTiming& timing)
      : parts_(parts), timing_(timing) {}

  /// Tells whether the cluster has a sequencer at all: requests cost money, the log is in an object
  /// store, and the feature level lets an entry hold the records of several brokers.
  bool applies() const;
  /// Returns the sequencer, or nothing if this broker writes for itself.
  std::optional<Incarnation> other();
  /// Says why this broker cannot write for others now. The text is empty if it can.
  std::string_view inability();

  /// The broker is passed over for a while, or until an entry of it is folded.
  void note_failure(Incarnation broker, std::string_view why);
  /// The broker writes entries, but keeps leaving this one's commands out.
  void note_neglect(Incarnation broker);
  void note_entry_of(Incarnation writer) { failed_.note_success(writer); }
  /// From now on this broker hands the role on.
  void will_leave() { leaving_ = true; }

 private:
  SequencerParts parts_;
  const EntryTiming& timing_;
  Distrust failed_;
  Distrust neglecting_;
  bool leaving_ = false;
};

}  // namespace weir::engine
