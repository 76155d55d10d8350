#include "gateway/records/watcher.h"

#include <utility>

namespace weir::gateway {
namespace {

constexpr Duration kTick = 250ms;
/// This makes 200 comparisons a second at most, and one a second for each partition.
constexpr std::size_t kComparisonsPerTick = 50;
constexpr Duration kComparisonPause = 1s;
constexpr std::size_t kNotesAtOnceMax = 256;
constexpr Duration kNoteRetry = 5s;
constexpr Duration kIdleMax = 10min;

}  // namespace

Result<void> Watcher::start() {
  WEIR_TRY(listen(kTailSubjects, &Watcher::on_tail));
  WEIR_TRY(listen(kStartSubjects, &Watcher::on_start));
  WEIR_TRY(listen(kTurnSubjects, &Watcher::on_turn));
  subscriptions_.push_back(context_.jetstream.client().on_connect([this] {
    for (const auto& [at, partition] : partitions_.all()) {
      partition->stale = partition->note_stale = true;
      partition->changed.notify_all();
    }
  }));
  context_.background.spawn(run());
  return {};
}

void Watcher::stop() {
  for (const nats::Subscription subscription : std::exchange(subscriptions_, {}))
    context_.jetstream.client().unsubscribe(subscription);
  stopping_.notify_all();
}

Result<void> Watcher::listen(std::string_view prefix, Handler handler) {
  const auto subscription = context_.jetstream.client().subscribe(
      std::string(prefix) + "*",
      [this, handler, skip = prefix.size()](const nats::Message& message) {
        if (message.subject.size() <= skip) return;
        if (Partition* partition = partitions_.find(std::string_view(message.subject).substr(skip)))
          (this->*handler)(*partition, message);
      });
  if (!subscription) return std::unexpected(subscription.error());
  subscriptions_.push_back(*subscription);
  return {};
}

bool Watcher::is_wanted(const Partition& partition) const {
  return partition.is_watched(context_.loop.now()) || partition.owes();
}

void Watcher::on_tail(Partition& partition, const nats::Message& message) {
  const nats::Sequence sequence = sequence_in(message.headers, kSequenceHeader);
  if (sequence != 0 && sequence <= partition.fold.place.sequence) return;
  partition.stale = true;
  partition.announced = std::max(partition.announced, sequence);
  // An appender looks by itself, and would have to wait for another's look.
  if (partition.appending)
    partition.changed.notify_all();
  else if (is_wanted(partition) || (sequence == 0 && context_.loop.now() < partition.racing_until))
    tracker_.follow(partition, Depth::tail);
}

void Watcher::on_start(Partition& partition, const nats::Message&) { suspect(partition); }

void Watcher::on_turn(Partition& partition, const nats::Message& message) {
  appender_.give_turn(partition, as_text(message.body.view()));
}

void Watcher::suspect(Partition& partition) {
  partition.stale = partition.note_stale = true;
  if (is_wanted(partition)) tracker_.follow(partition, Depth::tail);
}

rt::Task<void> Watcher::run() {
  while (!context_.stop_at) {
    co_await stopping_.wait_until(context_.loop.now() + kTick);
    if (context_.stop_at) break;
    compare_some();
    write_notes_and_close();
  }
}

void Watcher::compare_some() {
  const Partitions::Table& all = partitions_.all();
  const MonoTime now = context_.loop.now();
  auto at = all.upper_bound(compared_);
  for (std::size_t seen = 0, begun = 0; seen < all.size() && begun < kComparisonsPerTick;
       ++seen, ++at) {
    if (at == all.end()) at = all.begin();
    Partition& partition = *at->second;
    if (partition.following || !is_wanted(partition)) continue;
    if (!partition.stale && now - partition.info_at < kComparisonPause) continue;
    compared_ = at->first;
    ++begun;
    tracker_.follow(partition, Depth::info);
  }
}

void Watcher::write_notes_and_close() {
  const MonoTime now = context_.loop.now();
  std::vector<std::shared_ptr<Partition>> due;
  std::vector<std::shared_ptr<Partition>> idle;
  for (const auto& [at, partition] : partitions_.all()) {
    // Every call and task that works on a partition shares it.
    if (partition.use_count() == 1 && now - partition->used > kIdleMax)
      idle.push_back(partition);
    else if (partition->ready && !partition->noting && partition->note_due &&
             now >= std::max(*partition->note_due, partition->note_retry) &&
             noting_ + due.size() < kNotesAtOnceMax)
      due.push_back(partition);
  }
  for (const std::shared_ptr<Partition>& partition : idle) {
    cache_.drop(partition->loading);
    partitions_.close(*partition);
  }
  for (std::shared_ptr<Partition>& partition : due)
    context_.background.spawn(write_note(std::move(partition)));
}

rt::Task<void> Watcher::write_note(std::shared_ptr<Partition> partition) {
  partition->noting = true;
  ++noting_;
  const Result<void> written = co_await tracker_.write_note(*partition, Offset(0), context_.soon());
  --noting_;
  partition->noting = false;
  if (written) co_return;
  const MonoTime now = context_.loop.now();
  partition->note_retry = now + kNoteRetry;
  if (partition->gone || partition->missing || now < next_warning_) co_return;
  next_warning_ = now + 1min;
  context_.logger.warn("note_not_written",
                       {{"stream", partition->stream}, {"error", written.error().message}});
}

rt::Task<void> Watcher::write_last_notes() {
  // Without a connection, the notes would only use up the time that the gateway has to stop.
  if (!context_.jetstream.client().connected()) co_return;
  std::vector<std::shared_ptr<Partition>> due;
  for (const auto& [at, partition] : partitions_.all())
    if (partition->ready && partition->note_due) due.push_back(partition);
  co_await side_by_side(context_.loop, due.size(),
                        [&](std::size_t i) { return write_note(due[i]); });
}

}  // namespace weir::gateway
