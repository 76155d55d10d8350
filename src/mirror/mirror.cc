#include "mirror/mirror.h"

#include <algorithm>
#include <utility>

#include "mirror/groups.h"
#include "mirror/mistakes.h"
#include "mirror/reconcile.h"
#include "mirror/rights.h"
#include "mirror/topics.h"
#include "mirror/writer.h"

namespace weir::mirror {
namespace {

class Mirror {
 public:
  Mirror(ClusterPair clusters, MirrorOptions options, MirrorObserver& observer, std::int64_t owner)
      : copy_{{clusters.source, kSource}, {clusters.target, kTarget}, std::move(options), observer},
        journal_(copy_.target, copy_.options.name, owner) {}

  rt::Task<Result<MirrorStatus>> run();

 private:
  /// Returns true when the mirror has caught up and is to end.
  rt::Task<Result<bool>> step();
  rt::Task<Result<void>> open();
  Result<void> check_topics(const TopicShapes& source, const TopicShapes& target);
  rt::Task<Result<void>> keep_up();
  rt::Task<void> survey();
  /// Looks for copied records that the target has deleted while the source holds them.
  rt::Task<void> find_deleted();
  rt::Task<void> round();
  rt::Task<void> deliver(Load load);
  /// Waits after a step that a fault held up, or returns the error with which to give up.
  rt::Task<Result<void>> bear(Error error);
  bool has_caught_up() const;
  MirrorStatus status() const;

  Copy copy_;
  Journal journal_;
  Reader reader_{copy_};
  Writer writer_{copy_, journal_};
  Topics topics_{copy_};
  Groups groups_{copy_};
  Rights rights_{copy_};
  /// The journal of the mirror in the other direction, until all partitions have begun.
  ProgressTable opposite_;
  /// The partitions in which `find_deleted` has last found some.
  std::size_t shortened_ = 0;
  bool is_open_ = false;
  bool delivering_ = false;
  /// The last upkeep had no fault, so it has left nothing out.
  bool is_complete_ = false;
  MonoTime upkeep_at_;
  std::uint64_t calm_steps_ = 0;
  /// Since the first of these there have been faults, and since the second nothing was copied.
  std::optional<MonoTime> troubled_since_;
  std::optional<MonoTime> held_up_since_;
  std::optional<MonoTime> trouble_noted_;
  int attempts_ = 0;
};

rt::Task<Result<MirrorStatus>> Mirror::run() {
  while (!copy_.observer.wants_stop()) {
    const std::uint64_t records = copy_.status.records;
    const Result<bool> done = co_await step();
    if (!done) copy_.hold_up(done.error());
    std::optional<Error> trouble = std::exchange(copy_.trouble, std::nullopt);
    if (!trouble && *done) co_return status();
    // A partition that is refused again and again is read in one step and written in the next.
    calm_steps_ = trouble || !is_complete_ ? 0 : calm_steps_ + 1;
    if (calm_steps_ > 2) troubled_since_.reset();
    if (calm_steps_ > 2 || copy_.status.records != records) {
      held_up_since_.reset();
      attempts_ = 0;
    }
    if (trouble) WEIR_CO_TRY(co_await bear(std::move(*trouble)));
  }
  WEIR_CO_TRY(co_await writer_.save());
  co_return status();
}

rt::Task<Result<void>> Mirror::bear(Error error) {
  if (!client::is_retriable(error)) co_return std::unexpected(std::move(error));
  const MonoTime now = copy_.loop().now();
  if (!held_up_since_) held_up_since_ = now;
  if (!troubled_since_) troubled_since_ = now;
  const MirrorOptions& options = copy_.options;
  if (options.until_caught_up && options.patience && now - *held_up_since_ >= *options.patience)
    co_return std::unexpected(std::move(error));
  if (now - *troubled_since_ >= kSilentTroubleMax &&
      (!trouble_noted_ || now - *trouble_noted_ >= kTroubleNotePeriod)) {
    copy_.observer.note(error.message + "; trying again");
    trouble_noted_ = now;
  }
  attempts_ = std::min(attempts_ + 1, int{INT16_MAX});
  (void)co_await copy_.source.cluster.pause(attempts_ - 1, MonoTime::max());
  co_return Result<void>();
}

rt::Task<Result<bool>> Mirror::step() {
  if (!is_open_) WEIR_CO_TRY(co_await open());
  const bool is_last = copy_.options.until_caught_up && is_complete_ && has_caught_up();
  const MonoTime began = copy_.loop().now();
  if (is_last || began >= upkeep_at_) {
    const Result<void> kept = co_await keep_up();
    if (!kept) copy_.hold_up(kept.error());
    is_complete_ = !copy_.trouble;
    const MonoTime now = copy_.loop().now();
    upkeep_at_ =
        now + std::max<Duration>(is_complete_ ? kUpkeepPeriod : kIdleWait,
                                 is_complete_ ? kUpkeepPauseFactor * (now - began) : now - began);
    if (copy_.trouble && !client::is_retriable(*copy_.trouble)) co_return false;
    if (copy_.options.until_caught_up && is_complete_ && has_caught_up()) co_return true;
    if (kept) copy_.observer.report(status());
  }
  co_await round();
  if (!copy_.trouble || client::is_retriable(*copy_.trouble)) WEIR_CO_TRY(co_await writer_.tidy());
  co_return false;
}

rt::Task<Result<void>> Mirror::open() {
  const Result<TopicShapes> source = co_await copy_.source.topics(copy_.options.topics);
  if (!source) co_return std::unexpected(source.error());
  const Result<TopicShapes> target = co_await copy_.target.topics(copy_.options.topics);
  if (!target) co_return std::unexpected(target.error());
  WEIR_CO_TRY(co_await check_brokers_differ(copy_.source, copy_.target));
  WEIR_CO_TRY(check_topics(*source, *target));
  if (source->contains(journal_.topic())) {
    Result<ProgressTable> opposite = co_await Journal(copy_.source, copy_.options.name, 0).read();
    if (!opposite) co_return std::unexpected(opposite.error());
    opposite_ = std::move(*opposite);
  }
  if (!target->contains(journal_.topic())) WEIR_CO_TRY(co_await journal_.create());
  Result<ProgressTable> table = co_await journal_.claim();
  if (!table) co_return std::unexpected(table.error());
  for (auto& [at, progress] : *table) copy_.partition(at).progress = std::move(progress);
  is_open_ = true;
  co_return Result<void>();
}

Result<void> Mirror::check_topics(const TopicShapes& source, const TopicShapes& target) {
  const Selection& selection = copy_.options.topics;
  if (const auto shared = shared_topic(source, target, selection))
    return fail(ErrorCode::invalid_argument,
                "both addresses lead to the same cluster, or one was restored from a backup of "
                "the other: topic " +
                    *shared + " has the same id on both sides");
  const std::optional<std::string> missing = missing_topic(source, selection);
  if (!missing) return {};
  std::string sentence = "the source has no " + *missing;
  if (!missing_topic(target, selection))
    sentence += "; the target has one, so are SOURCE and TARGET swapped?";
  if (copy_.options.until_caught_up) return fail(ErrorCode::not_found, sentence);
  copy_.note(sentence);
  return {};
}

rt::Task<Result<void>> Mirror::keep_up() {
  WEIR_CO_TRY(co_await journal_.check());
  WEIR_CO_TRY(co_await topics_.refresh());
  co_await survey();
  if (!copy_.options.allow_deleted) co_await find_deleted();
  // The groups say which runs must not be thinned away.
  co_await groups_.refresh();
  WEIR_CO_TRY(co_await writer_.tidy());
  WEIR_CO_TRY(co_await writer_.save());
  co_await rights_.refresh(groups_.names());
  co_return Result<void>();
}

rt::Task<void> Mirror::survey() {
  std::vector<Partition*> fresh;
  for (auto& [at, partition] : copy_.partitions)
    if (partition.present && !partition.begun && !partition.stopped) fresh.push_back(&partition);
  co_await begin(copy_, std::move(fresh), opposite_);
  if (!copy_.trouble) opposite_.clear();
  std::vector<Partition*> running;
  for (auto& [at, partition] : copy_.partitions)
    if (partition.is_running()) running.push_back(&partition);
  const auto stable = co_await copy_.edges(copy_.source, running, client::Edge::stable_end);
  const auto ends = co_await copy_.edges(copy_.source, running, client::Edge::end);
  for (std::size_t i = 0; i < running.size(); ++i) {
    Partition& partition = *running[i];
    if (!ends[i]) continue;
    if (copy_.options.until_caught_up && stable[i] == partition.progress->position &&
        partition.goal > stable[i])
      copy_.note(client::to_string(partition.at) +
                 " waits for an open transaction, which `weir txn blockers` shows");
    partition.source_end = *ends[i];
    if (!partition.goal) partition.goal = *ends[i];
    if (*ends[i] < partition.progress->position && !partition.reconciled)
      copy_.stop(partition,
                 "the source ends before what was copied from it; to copy the topic "
                 "anew, delete it on the target");
  }
  std::erase_if(running, [](const Partition* each) { return each->stopped; });
  co_await reconcile(copy_, std::move(running));
}

rt::Task<void> Mirror::find_deleted() {
  std::vector<Partition*> asked;
  for (auto& [at, partition] : copy_.partitions)
    if (partition.is_running() && !topics_.is_only_compacted(at.topic)) asked.push_back(&partition);
  // The source is asked last, so that what both delete at this moment does not count.
  const auto theirs = co_await copy_.edges(copy_.target, asked, client::Edge::start);
  const auto ours = co_await copy_.edges(copy_.source, asked, client::Edge::start);
  shortened_ = 0;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const Progress& progress = *asked[i]->progress;
    if (!theirs[i] || !ours[i] ||
        progress.map.source_before(std::min(*theirs[i], progress.end)) <= ours[i])
      continue;
    ++shortened_;
    copy_.note("topic " + asked[i]->at.topic +
               ": the target has deleted copied records that the source still holds; to copy them "
               "again, delete the topic on the target and create it with a longer retention, or "
               "accept the loss with --allow-deleted target");
  }
}

rt::Task<void> Mirror::round() {
  Load load = reader_.take();
  rt::Scope scope(copy_.loop());
  delivering_ = !load.empty();
  if (delivering_) scope.spawn(deliver(std::move(load)));
  co_await reader_.gather(delivering_);
  co_await scope.join();
}

rt::Task<void> Mirror::deliver(Load load) {
  co_await writer_.deliver(std::move(load));
  delivering_ = false;
}

bool Mirror::has_caught_up() const {
  return std::ranges::all_of(copy_.partitions, [](const auto& each) {
    const Partition& partition = each.second;
    if (!partition.present) return true;
    // What was read before a fault of the source is still to be written.
    if (partition.stopped)
      return !partition.begun || partition.rewind || partition.read == partition.progress->position;
    return partition.begun && partition.goal && partition.progress->position >= *partition.goal;
  });
}

MirrorStatus Mirror::status() const {
  MirrorStatus out = copy_.status;
  out.failures = topics_.failures() + groups_.failures() + rights_.failures();
  if (copy_.options.until_caught_up) out.failures += shortened_;
  std::int64_t greatest = 0;
  for (const auto& [at, partition] : copy_.partitions) {
    if (!partition.present) continue;
    ++out.partitions;
    if (partition.stopped) ++out.failures;
    if (!partition.begun) continue;
    const std::int64_t lag = partition.source_end.value - partition.progress->position.value;
    if (lag > 0) out.lag += static_cast<std::uint64_t>(lag);
    if (lag > greatest) out.furthest_behind = client::to_string(at);
    greatest = std::max(greatest, lag);
  }
  return out;
}

}  // namespace

rt::Task<Result<MirrorStatus>> run_mirror(ClusterPair clusters, MirrorOptions options,
                                          MirrorObserver& observer, rt::Random& random) {
  Mirror mirror(clusters, std::move(options), observer, static_cast<std::int64_t>(random.next()));
  co_return co_await mirror.run();
}

}  // namespace weir::mirror
