// EntryRelay: tells the other brokers of entries and of the end of the log, so that they need not
// ask the store.
//
// An entry is pushed by its writer, or by the sequencer if that has no link to the writer, and only
// after the sender has folded it. It crosses to each other zone once, and is passed on there. A
// push may be lost: when this broker hears of a position that does not arrive soon, it reads the
// log. The answer about the tail comes from a barrier that began after the question arrived.
//
// Used on the engine's loop; `stop`, then `join`. Tested in sequencer_test.cc.
#pragma once

#include "engine/sequencer/sequencer_parts.h"
#include "rt/scope.h"

namespace weir::engine {

class EntryRelay {
 public:
  explicit EntryRelay(SequencerParts parts);

  /// Call this right after the fold of the entry.
  void push(const state::EntryView& entry);
  /// Another broker has folded every position before `next`.
  void heard_of(Position next);
  /// Tells whether this broker is on its way to a position that it has heard of.
  bool behind() const { return parts_.follower.next() < heard_; }
  /// Asks `broker` where the log ends, and folds that far. Returns false if either fails.
  rt::Task<bool> follow_tail_of(Incarnation broker);

  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  rt::Task<Result<BytesChain>> on_push(Incarnation from, SharedBytes bytes);
  rt::Task<Result<BytesChain>> on_tail(Incarnation from, SharedBytes bytes);
  rt::Task<void> catch_up();

  SequencerParts parts_;
  Position heard_{0};
  bool catching_up_ = false;
  bool stopping_ = false;
  rt::Scope scope_;
  Counter& pushed_;
  Counter& tails_;
};

}  // namespace weir::engine
