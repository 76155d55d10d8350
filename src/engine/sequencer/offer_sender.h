// OfferSender: hands this broker's commands to the sequencer.
//
// A round offers the queue for one position. It opens with a call that the sequencer answers when
// it has folded that position, and commands that come meanwhile follow without an answer. After the
// fold a new round offers what is left. If the call fails, the same commands go to the next broker;
// their numbers make it harmless that both write them.
//
// Used on the engine's loop; `stop`, then `join`. Tested in sequencer_test.cc.
#pragma once

#include <optional>

#include "engine/sequencer/entry_relay.h"
#include "engine/sequencer/sequencer_choice.h"
#include "rt/scope.h"

namespace weir::engine {

class OfferSender {
 public:
  OfferSender(SequencerParts parts, SequencerChoice& choice, EntryRelay& relay)
      : parts_(parts), choice_(choice), relay_(relay), scope_(parts.loop) {}

  /// Offers what has not been offered yet. Returns false if this broker has to write it itself.
  /// Must not be called from within a fold, whose listeners may still take commands back.
  bool hand_on();
  /// Calls `hand_on` also while the entry writer is busy with a create.
  void start() { scope_.spawn(run()); }
  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  struct Round {
    std::uint64_t number = 0;
    Incarnation to;
    Position at;
    /// So many commands at the front of the queue have been sent.
    std::size_t sent = 0;
  };
  rt::Task<void> run();
  void open_round(Incarnation to);
  rt::Task<void> await_answer(Round round, BytesChain message);

  SequencerParts parts_;
  SequencerChoice& choice_;
  EntryRelay& relay_;
  std::optional<Round> round_;
  std::uint64_t rounds_ = 0;
  /// So many rounds have begun with this command.
  CommandCounter first_{0};
  int misses_ = 0;
  bool stopping_ = false;
  rt::Scope scope_;
};

}  // namespace weir::engine
