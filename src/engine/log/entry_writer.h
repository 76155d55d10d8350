// EntryWriter: builds log entries from queued commands and creates them.
//
// This is group commit: one create is in flight, and commands that arrive meanwhile share the next
// entry. Each attempt has a fresh nonce and claims the position after the last one folded;
// create_fsm.h decides what follows from its answer. The writer offers what the queue holds until
// the owner of the queue takes it out. It does not number commands or report their outcomes.
//
// Its schedule says when an entry begins, and adds the offers of other brokers. Where requests cost
// money and other brokers write too, their entries are read first, since a create that loses costs
// twelve times as much as a read.
//
// Used on the engine's loop; the parts and the queue outlive it. Tested in proposer_test.cc.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/log.h"
#include "base/metrics.h"
#include "commitlog/commit_log.h"
#include "engine/log/command_queue.h"
#include "engine/log/create_fsm.h"
#include "engine/log/entry_schedule.h"
#include "engine/log/follower.h"
#include "engine/log/store_trouble.h"
#include "engine/options.h"
#include "rt/event.h"
#include "rt/random.h"
#include "rt/task.h"

namespace weir::engine {

class EntryWriter {
 public:
  struct Parts {
    rt::Loop& loop;
    rt::Random& random;
    commitlog::CommitLog& log;
    Follower& follower;
    const Options& options;
    Logger& logger;
    Metrics& metrics;
    DecisionRing& decisions;
  };
  struct Source {
    CommandQueue& queue;
    /// This is called when the log has no room for what the queue offered. It may not suspend.
    std::function<void(const Error&)> make_room;
  };
  EntryWriter(Parts parts, Source source);
  /// Must be the first call. The schedule is built on the writer, so it cannot be one of the parts.
  void attach(EntrySchedule& schedule) { schedule_ = &schedule; }

  /// Writes entries until stopped.
  rt::Task<void> run();
  /// Makes `run` return when nothing more can be written, or at `give_up`.
  void stop(MonoTime give_up);
  bool stopping() const { return give_up_.has_value(); }
  /// Makes the writer check again whether it has commands that it may write.
  void wake() { wake_.notify_all(); }
  rt::Event& woken() { return wake_; }

  /// Tells whether this broker follows the log, and so knows what the next entry must look like.
  bool can_write() const;
  /// Tells whether the queue has commands that the fold would take.
  bool has_own_work() const;
  /// Returns the header of the next entry, without its nonce.
  state::EntryHeader next_header() const;
  /// Returns how long the attempt under way has taken, or 0 if there is none.
  Duration attempt_age() const;

  /// Records a sign that the log takes entries, which ends a stall.
  void note_answered();
  /// Records that the sequencer did not get our commands written, which begins a stall.
  void note_trying();
  /// Returns how long the writer has tried without a clear answer from the log. Waiting for the
  /// schedule and losing a race do not count.
  Duration stalled_for() const;
  /// Says why no entry could be written for some seconds. The text is empty if all is well.
  std::string trouble() const;

 private:
  struct Attempt;
  std::optional<MonoTime> next_start();
  rt::Task<void> read_what_others_wrote();
  Attempt build_attempt();
  rt::Task<Result<bool>> write_once(bool& won);
  rt::Task<bool> pause_after_failure(const Result<bool>& failure, Duration backoff);
  rt::Task<Result<CreateFsm::Answer>> perform(CreateFsm::Action action, Attempt& attempt);
  rt::Task<Result<CreateFsm::Answer>> create(Attempt& attempt);
  CreateFsm::Folded how_far_folded(const Attempt& attempt) const;
  void report(const Error& error);

  Parts parts_;
  Source source_;
  EntrySchedule* schedule_ = nullptr;
  std::optional<MonoTime> attempt_since_;
  std::optional<MonoTime> give_up_;
  MonoTime last_start_{};
  std::optional<MonoTime> trying_since_;
  /// The log has answered since the last attempt began.
  bool answered_ = false;
  StoreTrouble trouble_;
  rt::Event wake_;
  Counter& entries_written_;
  Counter& creates_lost_;
  Counter& create_errors_;
  Histogram& commit_seconds_;
};

}  // namespace weir::engine
