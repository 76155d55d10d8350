#include "engine/log/entry_writer.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "engine/limits.h"
#include "engine/log/entry_plan.h"

namespace weir::engine {

namespace {

using Action = CreateFsm::Action;
using Answer = CreateFsm::Answer;

constexpr Duration kBackoffFirst = 5ms;
constexpr Duration kBackoffMax = 1s;
/// An error that a person must correct does not go away within milliseconds.
constexpr Duration kBackoffConfiguration = 2s;
constexpr Duration kBreakMin = 1ms;
constexpr Duration kBreakMax = 500ms;
constexpr int kStreakPerBreak = 8;
/// A lone broker or a sequencer breaks rarely, for the sake of one that wants to register.
constexpr Duration kLoneStreakMin = 5s;
/// A lost create brings a writer one position further, for up to three requests. One that is
/// behind, as after an outage, might never reach the end of a busy log that way, and would be
/// expired. So it reads to the end whenever it has lost this many in a row.
constexpr int kLossesPerReading = 3;
/// A writer that has found entry after entry for so long goes on with large reads.
constexpr Duration kSingleReadsMax = 500ms;

/// A failed read is no obstacle: the create finds out by itself.
rt::Task<void> read_to_end(rt::Loop& loop, Follower& follower) {
  if (!(co_await follower.read_next()).value_or(false)) co_return;
  const MonoTime far_behind = loop.now() + kSingleReadsMax;
  while (loop.now() < far_behind)
    if (!(co_await follower.read_next()).value_or(false)) co_return;
  std::ignore = co_await follower.replay();
}

/// The winner of a position learns first that it is taken. If it always has commands, it also wins
/// every later one, and its peers cannot even vouch. So a streak of wins ends with a break,
/// in which a peer can finish a lost create, read the log and create again.
class WinningStreak {
 public:
  void note_commit(MonoTime begun, MonoTime now, bool has_rivals) {
    const Duration length = std::clamp<Duration>(2 * (now - begun), kBreakMin, kBreakMax);
    if (!last_commit_ || begun - *last_commit_ >= length) began_ = begun;
    last_commit_ = now;
    const Duration least = has_rivals ? Duration(0) : kLoneStreakMin;
    if (now - began_ >= std::max(kStreakPerBreak * length, least))
      began_ = break_end_ = now + length;
  }
  void note_loss() { last_commit_.reset(); }
  MonoTime break_end() const { return break_end_; }

 private:
  MonoTime began_{};
  std::optional<MonoTime> last_commit_;
  MonoTime break_end_{};
};

}  // namespace

struct EntryWriter::Attempt {
  CreateFsm fsm;
  Position at;
  Nonce nonce;
  BytesChain bytes;
  /// This much of `bytes` is folded: the inline section only if it may hold records of others.
  SharedBytes head;
  std::size_t commands = 0;
  /// A win proves the barriers that were requested before the create began.
  std::uint64_t barriers = 0;
  /// The create did not clearly win, but the log answered it in good time.
  bool lost_promptly = false;
  bool won = false;
  /// This entry was read at the position after the create.
  std::optional<SharedBytes> found;
};

EntryWriter::EntryWriter(Parts parts, Source source)
    : parts_(parts),
      source_(std::move(source)),
      wake_(parts.loop),
      entries_written_(parts.metrics.counter("weir_log_entries_written_total",
                                             "Entries that this broker created in the commit log")),
      creates_lost_(
          parts.metrics.counter("weir_log_creates_lost_total",
                                "Creates that found the position taken or stayed unclear")),
      create_errors_(parts.metrics.counter("weir_log_create_errors_total",
                                           "Creates that the store refused or could not apply")),
      commit_seconds_(parts.metrics.histogram("weir_log_create_seconds",
                                              "Time of one create of a log entry", 1e-6)) {}

rt::Task<void> EntryWriter::run() {
  Duration backoff = kBackoffFirst;
  WinningStreak streak;
  int losses = 0;
  // A stopping broker does not register again, so commands that wait for that are given up.
  auto over = [this] { return give_up_ && (!has_own_work() || parts_.loop.now() >= *give_up_); };
  while (!over()) {
    if (std::exchange(answered_, false)) trying_since_.reset();
    std::optional<MonoTime> start = next_start();
    if (!start && !give_up_) {
      co_await wake_.wait();  // No deadline: `wake` and `stop` notify.
      continue;
    }
    MonoTime due = start ? *start : *give_up_;
    if (!give_up_) due = std::max(due, streak.break_end());
    if (!start || parts_.loop.now() < due) {
      co_await wake_.wait_until(due);
      continue;
    }
    note_trying();
    attempt_since_ = parts_.loop.now();
    if (losses == kLossesPerReading) {
      losses = 0;
      co_await read_to_end(parts_.loop, parts_.follower);
    } else {
      co_await read_what_others_wrote();
    }
    bool won = false;
    const bool has_work = next_start().has_value();
    const Result<bool> progressed = has_work ? co_await write_once(won) : true;
    attempt_since_.reset();
    if (!has_work) continue;
    const bool has_rivals =
        parts_.follower.state().brokers().size() > 1 && !schedule_->writes_for_all();
    if (won)
      streak.note_commit(last_start_, parts_.loop.now(), has_rivals);
    else
      streak.note_loss();
    using Ending = EntrySchedule::Ending;
    if (progressed && *progressed) {
      schedule_->end_entry(won ? Ending::won : Ending::lost);
      losses = won ? 0 : losses + 1;
      backoff = kBackoffFirst;
      continue;
    }
    schedule_->end_entry(Ending::failed);
    if (!co_await pause_after_failure(progressed, backoff)) break;
    backoff = std::min(backoff * 2, kBackoffMax);
  }
}

/// Returns false if there is no point in trying again.
rt::Task<bool> EntryWriter::pause_after_failure(const Result<bool>& failure, Duration backoff) {
  const Error error =
      failure ? Error{ErrorCode::unknown_outcome, "no create had a clear answer"} : failure.error();
  trouble_.failed(parts_.loop.now(), error);
  if (!failure) report(error);
  // Nothing frees disk space while the broker is stopping.
  if (give_up_ && error.is(ErrorCode::out_of_space)) co_return false;
  const Duration pause = error.is(ErrorCode::configuration) ? kBackoffConfiguration : backoff;
  const std::uint64_t jitter = parts_.random.below(static_cast<std::uint64_t>(pause.count()));
  co_await rt::sleep_for(parts_.loop, pause / 2 + Duration(static_cast<std::int64_t>(jitter / 2)));
  co_return true;
}

void EntryWriter::stop(MonoTime give_up) {
  give_up_ = give_up;
  wake_.notify_all();
}

bool EntryWriter::can_write() const {
  const Follower& follower = parts_.follower;
  return follower.halted().empty() && !follower.truncated() && !follower.vanished();
}

bool EntryWriter::has_own_work() const {
  const CommandQueue& queue = source_.queue;
  if (queue.empty() || !can_write()) return false;
  // The fold refuses all commands of an unknown incarnation, except its registration.
  return queue.first().value == 1 || parts_.follower.state().is_registered(queue.incarnation());
}

std::optional<MonoTime> EntryWriter::next_start() {
  const std::optional<MonoTime> scheduled = can_write() ? schedule_->next_entry() : std::nullopt;
  if (!scheduled) return std::nullopt;
  const MonoTime gap_over = last_start_ + parts_.options.commit_gap;
  return give_up_ ? gap_over : std::max(gap_over, *scheduled);
}

rt::Task<void> EntryWriter::read_what_others_wrote() {
  const state::State& state = parts_.follower.state();
  const std::size_t own = state.is_registered(source_.queue.incarnation()) ? 1 : 0;
  if (!parts_.options.beat.on || state.brokers().size() <= own || schedule_->writes_for_all())
    co_return;
  co_await read_to_end(parts_.loop, parts_.follower);
}

state::EntryHeader EntryWriter::next_header() const {
  const state::State& state = parts_.follower.state();
  state::EntryHeader header;
  header.cluster_tag = state::cluster_tag_of(state.cluster_id());
  header.position = parts_.follower.next();
  header.previous = state.nonce();
  header.writer = source_.queue.incarnation();
  header.wall = parts_.loop.wall_now();
  header.level = state.level();
  return header;
}

EntryWriter::Attempt EntryWriter::build_attempt() {
  using enum CreateFsm::Log;
  // A leader that has no room may have passed the entry to replicas that have.
  const bool refusals_hold = parts_.log.guards_floor() && parts_.log.absence_is_proof();
  Attempt attempt{.fsm = CreateFsm(refusals_hold ? local : remote)};
  attempt.at = parts_.follower.next();
  attempt.nonce = parts_.random.id128<Nonce>();
  const EntryPlan plan =
      plan_entry(schedule_->begin_entry(), command_bytes_in(parts_.log.entry_bytes_max()));
  attempt.commands = plan.commands;
  state::EntryHeader header = next_header();
  header.nonce = attempt.nonce;
  attempt.bytes = state::encode_entry(header, plan.groups, plan.inline_data);
  // Records of other brokers are folded along, so that our zone need not read them back.
  const bool has_foreign_records =
      !plan.inline_data.empty() &&
      std::ranges::any_of(plan.groups, [&](const state::CommandGroup& group) {
        return group.incarnation != header.writer;
      });
  attempt.head = has_foreign_records ? attempt.bytes.flatten() : attempt.bytes.parts().front();
  return attempt;
}

/// Makes one attempt. Returns whether its position is folded now; `won` says that the entry is
/// ours.
rt::Task<Result<bool>> EntryWriter::write_once(bool& won) {
  Attempt attempt = build_attempt();
  for (Action action = Action::create; action != Action::finish;) {
    Result<Answer> answer = co_await perform(action, attempt);
    action = attempt.fsm.step({.answer = std::move(answer), .folded = how_far_folded(attempt)});
  }
  // Some stores answer a lost race unclearly, but at once.
  if (attempt.lost_promptly && attempt.fsm.result().value_or(false)) note_answered();
  won = attempt.won || how_far_folded(attempt) == CreateFsm::Folded::ours_last;
  co_return attempt.fsm.result();
}

rt::Task<Result<Answer>> EntryWriter::perform(Action action, Attempt& attempt) {
  Follower& follower = parts_.follower;
  switch (action) {
    case Action::create: co_return co_await create(attempt);
    case Action::read_entry: {
      auto found = co_await parts_.log.read(attempt.at);
      if (!found) co_return std::unexpected(found.error());
      attempt.found = std::move(*found);
      co_return attempt.found ? Answer::found : Answer::absent;
    }
    case Action::read_floor: {
      auto floor = co_await parts_.log.read_floor();
      if (!floor) co_return std::unexpected(floor.error());
      co_return attempt.at < *floor ? Answer::below_floor : Answer::done;
    }
    case Action::confirm: WEIR_CO_TRY(co_await follower.confirm(attempt.at)); break;
    case Action::renew_proof: follower.proof().proved_since(last_start_); break;
    case Action::fold_written: WEIR_CO_TRY(follower.offer(attempt.at, attempt.head)); break;
    case Action::fold_read: WEIR_CO_TRY(follower.offer(attempt.at, *attempt.found)); break;
    case Action::prove_barriers: follower.note_barriers_proved(attempt.barriers); break;
    case Action::release_offer: source_.queue.offer_refused(); break;
    case Action::make_room: source_.make_room(attempt.fsm.result().error()); break;
    case Action::note_truncated: follower.note_truncated(attempt.at); break;
    case Action::check_tail: co_await follower.check_tail(); break;
    case Action::halt: follower.halt_if_log_is_gone(attempt.fsm.result().error()); break;
    case Action::finish: break;
  }
  co_return Answer::done;
}

rt::Task<Result<Answer>> EntryWriter::create(Attempt& attempt) {
  last_start_ = parts_.loop.now();
  attempt.barriers = parts_.follower.barriers_wanted();
  auto outcome = co_await parts_.log.create(attempt.at, std::move(attempt.bytes));
  const Duration took = parts_.loop.now() - last_start_;
  commit_seconds_.observe(static_cast<std::uint64_t>(took / 1us));
  if (!outcome) co_return std::unexpected(outcome.error());

  const bool won = *outcome == commitlog::CreateOutcome::won;
  const bool clear = *outcome != commitlog::CreateOutcome::unknown;
  if (clear)
    note_answered();
  else if (stalled_for() >= kTroubleShownAfter)
    report({ErrorCode::unknown_outcome, "a create had no clear answer"});
  (won ? entries_written_ : creates_lost_).add();
  parts_.decisions.record(parts_.loop.now(),
                          won ? DecisionKind::entry_won : DecisionKind::entry_lost,
                          {static_cast<std::int64_t>(attempt.at.value),
                           static_cast<std::int64_t>(attempt.commands), took / 1us});
  attempt.won = won;
  if (won) attempt_since_ = parts_.loop.now();  // However slow it was, it hangs no longer.
  if (won) co_return Answer::won;
  attempt.lost_promptly = took < kTroubleShownAfter;
  co_return clear ? Answer::exists : Answer::unclear;
}

CreateFsm::Folded EntryWriter::how_far_folded(const Attempt& attempt) const {
  using enum CreateFsm::Folded;
  if (attempt.at >= parts_.follower.next()) return not_yet;
  return parts_.follower.state().nonce() == attempt.nonce ? ours_last : other_last;
}

/// The attempt may still hang in a read and hold up all that follows. So this only restarts the
/// clock of the stall, and `run` stops it.
void EntryWriter::note_answered() {
  answered_ = true;
  if (trying_since_) trying_since_ = parts_.loop.now();
  trouble_.succeeded();
}

void EntryWriter::note_trying() {
  if (std::exchange(answered_, false) || !trying_since_) trying_since_ = parts_.loop.now();
}

Duration EntryWriter::attempt_age() const {
  return attempt_since_ ? parts_.loop.now() - *attempt_since_ : Duration(0);
}

Duration EntryWriter::stalled_for() const {
  return trying_since_ ? parts_.loop.now() - *trying_since_ : Duration(0);
}

std::string EntryWriter::trouble() const {
  if (stalled_for() < kTroubleShownAfter) return {};
  return "the commit log at " + parts_.log.describe() +
         (trouble_.since() ? " takes no entries: " + trouble_.what() : " does not answer");
}

void EntryWriter::report(const Error& error) {
  create_errors_.add();
  bool person = error.is(ErrorCode::configuration);
  parts_.logger.write(person ? LogLevel::error : LogLevel::warn,
                      person ? "commit_refused" : "commit_failed",
                      {{"log", parts_.log.describe()}, {"error", describe(error)}});
}

}  // namespace weir::engine
