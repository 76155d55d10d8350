// Proposer: how the engine submits commands to the log and learns what the fold made of them.
//
// A command waits in the CommandQueue, from which the EntryWriter offers it to the log again and
// again until a folded entry holds its outcome. The proposer owns both, and is the only one that
// reports to sinks. command_queue.h says when a command may be taken back.
//
// Used on the engine's loop; the parts outlive it.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "engine/log/command_queue.h"
#include "engine/log/entry_writer.h"
#include "engine/log/follower.h"
#include "rt/task.h"

namespace weir::engine {

class Proposer {
 public:
  using Parts = EntryWriter::Parts;
  Proposer(Parts parts, Incarnation incarnation);

  Incarnation incarnation() const { return queue_.incarnation(); }
  /// Continues as `incarnation`: `registration` becomes command 1, and the pending commands follow
  /// it. Those that are tied to the previous incarnation are refused as `not_registered`. Requires
  /// that no create of the previous incarnation can still land.
  void restart_as(Incarnation incarnation, Proposal registration,
                  std::shared_ptr<ProposalSink> sink);

  /// Queues a command. False when it is too large, too many are pending or the broker stops; then
  /// nothing was queued.
  bool submit(Proposal proposal, std::shared_ptr<ProposalSink> sink);
  /// Queues a command and waits for its outcome. Errors: timed_out (it may still be applied);
  /// too_large, out_of_space and unavailable (it never will be).
  rt::Task<Result<state::CommandOutcome>> propose(Proposal proposal, MonoTime deadline);
  /// Takes back the command that reports to `sink`, which is not told. False if it is not pending,
  /// or is in a create that may still land. Right after `on_folded` no create can.
  bool withdraw(const ProposalSink& sink) { return queue_.withdraw(sink); }

  /// Call this when the follower has loaded a snapshot. Commands that the snapshot includes end as
  /// `repeat`, because their outcome cannot be known. So do all pending commands if the snapshot
  /// does not know our incarnation.
  void reloaded();
  /// Call this when the log may have become writable, or has ceased to be.
  void wake() { writer_.wake(); }
  /// Returns a number that, with the incarnation, gives an uploaded object a unique name.
  std::uint64_t next_object_number() { return ++object_number_; }

  /// Returns what one command may take on this log, at least kCommandBytesMin.
  std::size_t command_bytes_max() const { return command_bytes_in(parts_.log.entry_bytes_max()); }
  std::size_t pending() const { return queue_.size(); }
  /// These two tell whether the log takes entries; see EntryWriter.
  Duration stalled_for() const { return writer_.stalled_for(); }
  std::string trouble() const { return writer_.trouble(); }
  /// Writes entries until stopped. `stop` lets pending commands be written until `give_up`.
  rt::Task<void> run();
  void stop(MonoTime give_up) { writer_.stop(give_up); }

  /// The sequencer makes offers from the queue, and schedules the writer.
  CommandQueue& queue() { return queue_; }
  EntryWriter& writer() { return writer_; }

  void on_folded(const state::Folded& folded);

 private:
  Result<void> enqueue(Proposal proposal, std::shared_ptr<ProposalSink> sink);
  void drop_front(std::size_t count);
  void make_room(const Error& error);
  void shed_largest(const Error& error);

  Parts parts_;
  CommandQueue queue_;
  EntryWriter writer_;
  std::uint64_t object_number_ = 0;
  /// The largest commands fail with this error once the next position is folded without them.
  std::optional<Error> no_room_;
};

}  // namespace weir::engine
