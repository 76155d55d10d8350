// BeatKeeper: gets this broker its next beat, and gives beats to those who ask it.
//
// A broker that has records calls its sequencer, and the answer to that call is the beat. If the
// call fails, or the broker is its own sequencer, it follows its own beat.
//
// Used on the engine's loop; `stop`, then `join`. Tested in sequencer_test.cc.
#pragma once

#include <functional>

#include "engine/sequencer/beat.h"
#include "engine/sequencer/sequencer_choice.h"
#include "rt/scope.h"

namespace weir::engine {

class BeatKeeper {
 public:
  /// A listener hears whether records may travel inline at this beat. It may not suspend.
  using Listener = std::function<void(bool is_inline)>;

  BeatKeeper(SequencerParts parts, SequencerChoice& choice, const EntryTiming& timing);

  /// Calls `listener` once: at the next beat, which may be now, or when the keeper stops.
  void ask(const Flushed& flushed, Listener listener);
  /// This is the beat that this broker gives.
  const Beat& beat() const { return beat_; }

  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  rt::Task<void> ask_and_tell(Flushed flushed, Listener listener);
  rt::Task<Result<BytesChain>> on_ask(Incarnation from, SharedBytes bytes);
  rt::Task<bool> own_beat(Incarnation asker, Flushed flushed);

  SequencerParts parts_;
  SequencerChoice& choice_;
  const EntryTiming& timing_;
  Beat beat_;
  bool stopping_ = false;
  rt::Event struck_;
  rt::Scope scope_;
  Gauge& length_;
};

}  // namespace weir::engine
