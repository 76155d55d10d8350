// CreateFsm: what follows from the answer to one create of a log entry.
//
// A pure machine. The entry writer performs `Action::create`, reports what came of it to `step`,
// and performs the action that it gets back, until that is `finish`. The rules:
//
//  - Only a clear win is folded from memory. After a lost or unclear create the position is read,
//    and what was read is folded. That may be our own entry, which needs no special case: the fold
//    reports the outcomes of our commands either way.
//  - A win, an entry or an absence counts only once it is confirmed, because truncation may have
//    freed the position (log_proof.h).
//  - A win proves where the log ends, unless the position was folded before: then the create may
//    have landed on a freed name.
//  - A refused create frees its commands only if it cannot have landed all the same.
#pragma once

#include <cstdint>

#include "base/result.h"

namespace weir::engine {

class CreateFsm {
 public:
  enum class Action : std::uint8_t {
    create,          // Create the entry. Answers won, exists or unclear.
    read_entry,      // Read the position. Answers found or absent.
    confirm,         // Fail unless what the log said about the position may be believed.
    renew_proof,     // Note that the log ended here when the create began.
    fold_written,    // Fold the entry that we wrote.
    fold_read,       // Fold the entry that was read.
    prove_barriers,  // Release the barriers that were requested before the create began.
    release_offer,   // Tell the queue that this create will never land.
    make_room,       // Have the owner of the queue give up its largest commands.
    read_floor,      // Answers below_floor if the floor has passed the position.
    note_truncated,  // Tell the follower that only a snapshot can bring it forward.
    check_tail,      // Find out whether the log was rolled back.
    halt,            // Halt the engine, because the log is gone.
    finish,          // Nothing is left to do; see `result`.
  };
  /// An action answers `done` unless its description names another answer.
  enum class Answer : std::uint8_t { done, won, exists, unclear, found, absent, below_floor };
  /// Polls and barriers fold entries too, so the position may get folded during any wait.
  enum class Folded : std::uint8_t {
    not_yet,
    ours_last,   // The last entry folded is the one of this create.
    other_last,  // The last entry folded is another one, at this position or a later one.
  };
  struct Event {
    Result<Answer> answer = Answer::done;
    Folded folded = Folded::not_yet;
  };
  /// A request to a remote log may be repeated on its way, and refused after it was applied.
  enum class Log : std::uint8_t { local, remote };

  explicit CreateFsm(Log log) : log_(log) {}

  /// Takes what came of the last action and returns the next one.
  Action step(const Event& event);
  /// After `finish`, true means that the position is folded and false that it still looks empty.
  /// An error is the first one that occurred, and can be read from that step on.
  const Result<bool>& result() const { return result_; }

 private:
  Action next(const Event& event);
  Action after_create(const Event& event);
  Action after_refusal(const Error& error);
  Action after_read(const Event& event);
  Action after_confirm(const Event& event);
  Action after_fold(const Event& event);
  Action finish(Result<bool> result);

  Log log_;
  Action last_ = Action::create;
  /// The answer that awaits confirmation is won, found or absent.
  Answer to_confirm_ = Answer::absent;
  /// The create itself has ended in an error.
  bool refused_ = false;
  Result<bool> result_ = false;
};

}  // namespace weir::engine
