#include "gateway/records/tracker.h"

#include <tuple>
#include <utility>

namespace weir::gateway {
namespace {

/// New messages are read without asking the stream for this long after it was asked.
constexpr Duration kTailTrustMax = 10s;
/// Announcements of a new note can get lost, so one is looked for this often.
constexpr Duration kNoteTrustMax = 30s;
/// An announcement without a sequence is answered by asking for this many messages.
constexpr std::size_t kTailMessages = 4;
constexpr int kTailReadsMax = 4;

std::size_t index_of(Depth depth) { return static_cast<std::size_t>(depth); }

/// Keeps a misplaced message for the appender, which would else have to read it again.
void keep_for_copy(Partition& partition, StreamMessage message, nats::Sequence owed_before) {
  std::size_t bytes = message.body.size();
  for (const StreamMessage& kept : partition.copies) bytes += kept.body.size();
  if (!partition.appending || partition.copies_through < owed_before || bytes > kReadBytesMax ||
      partition.copies.size() >= 4 * kReadMessagesMax)
    return;
  partition.copies_through = message.sequence;
  partition.copies.push_back(std::move(message));
}

}  // namespace

Tracker::Tracker(Parts parts)
    : parts_(std::move(parts)),
      context_(parts_.context),
      foreign_(context_.metrics.counter("weir_gateway_foreign_messages_total",
                                        "Messages in partitions' streams that hold no batches")),
      misplaced_(context_.metrics.counter("weir_gateway_misplaced_messages_total",
                                          "Messages of old gateways that need other offsets")) {}

rt::Task<Result<void>> Tracker::look(Partition& partition, Depth depth, MonoTime deadline) {
  const std::uint64_t begun_before = partition.looks;
  while (partition.looking) {
    if (!co_await partition.changed.wait_until(deadline))
      co_return fail(ErrorCode::timed_out, "NATS did not answer about " + partition.stream);
    if (partition.ready && partition.passed[index_of(depth)] > begun_before)
      co_return Result<void>();
  }
  if (partition.gone) co_return fail(ErrorCode::not_found, "the topic was deleted");
  if (context_.over()) co_return fail(ErrorCode::cancelled, "the gateway is stopping");
  const std::uint64_t number = ++partition.looks;
  const auto seen = [&] {
    return std::tuple(partition.loading, partition.fold.place.end, partition.fold.start);
  };
  const auto before = seen();
  partition.looking = true;
  partition.stale = false;
  if (!partition.ready || std::exchange(partition.note_stale, false)) depth = Depth::note;
  if (depth == Depth::tail && !co_await read_tail(partition, deadline)) depth = Depth::info;
  if (depth == Depth::info && context_.loop.now() - partition.note_at > kNoteTrustMax)
    depth = Depth::note;
  Result<void> done;
  if (depth != Depth::tail) done = co_await ask_stream(partition, depth, deadline);
  partition.looking = false;
  if (done) {
    std::fill_n(partition.passed.begin(), index_of(depth) + 1, number);
  } else {
    partition.stale = true;
    partition.note_stale |= depth == Depth::note;
  }
  partition.changed.notify_all();
  if (seen() != before) partition.tell_readers();
  if (done && partition.owes()) parts_.on_owed(partition);
  co_return done;
}

rt::Task<Result<void>> Tracker::insist(Partition& partition, Depth depth, MonoTime deadline) {
  for (Backoff backoff;;) {
    // A request that got lost is not waited for until the deadline.
    Result<void> done =
        co_await look(partition, depth, std::min(deadline, context_.loop.now() + kRequestMax));
    const MonoTime next = context_.loop.now() + backoff.next();
    if (done || is_lasting(done.error()) || next >= deadline || context_.stop_at) co_return done;
    co_await rt::sleep_until(context_.loop, next);
  }
}

void Tracker::follow(Partition& partition, Depth depth) {
  if (partition.following || partition.gone || context_.stop_at) return;
  partition.following = true;
  context_.background.spawn(follow_on(partition.shared_from_this(), depth));
}

rt::Task<void> Tracker::follow_on(std::shared_ptr<Partition> partition, Depth depth) {
  // Announcements that have arrived together cause one read.
  co_await rt::yield(context_.loop);
  while (!context_.stop_at && (depth != Depth::tail || partition->stale)) {
    if (partition->is_watched(context_.loop.now()) && partition->ready && depth == Depth::tail)
      co_await parts_.reader.allow_direct(*partition, context_.soon());
    // After a failure, the regular comparison tries again.
    if (!co_await look(*partition, depth, context_.soon())) break;
    depth = Depth::tail;
  }
  partition->following = false;
}

rt::Task<bool> Tracker::read_tail(Partition& partition, MonoTime deadline) {
  const nats::Sequence announced = std::exchange(partition.announced, 0);
  const Place& place = partition.fold.place;
  if (context_.loop.now() - partition.info_at > kTailTrustMax ||
      (announced > place.sequence && announced - place.sequence > kReadMessagesMax))
    co_return false;
  const nats::Sequence began = place.sequence;
  // Messages of old gateways are announced without their sequences.
  const bool is_exact =
      announced > began && place.hold == Place::kAfterWeir && !partition.appending;
  std::size_t count = (announced > began ? announced - began : 0) + (is_exact ? 0 : kTailMessages);
  for (int i = 0; i < kTailReadsMax; ++i, count *= 4) {
    const ReadAsk ask{.after = place.sequence, .messages_max = count};
    auto read = co_await parts_.reader.read(partition, ask, deadline);
    if (!read) co_return false;
    for (StreamMessage& message : read->messages) {
      if (message.sequence <= place.sequence) continue;
      // Retention, or a stream that was made anew, may be behind either of these.
      if (message.sequence != place.sequence + 1 || (message.by_weir() && message.base < place.end))
        co_return false;
      apply(partition, std::move(message));
    }
    if (is_exact && place.sequence >= announced && place.hold < 0) co_return true;
    if (read->at_end)
      co_return place.sequence >= announced &&
          (place.sequence > began || partition.facts.replicas == 1);
  }
  co_return false;
}

void Tracker::apply(Partition& partition, StreamMessage message) {
  PartitionFold& fold = partition.fold;
  const nats::Sequence owed_before = fold.owed.empty() ? 0 : fold.owed.back().last;
  if (Flight* flight = partition.flight) {
    if (message.nonce == flight->message.nonce)
      flight->landed = true;
    else if (message.sequence == flight->condition + 1)
      flight->beaten = true;
  }
  ++partition.unnoted_messages;
  partition.unnoted_bytes += message.body.size();
  switch (fold.apply(message)) {
    case Verdict::foreign: foreign_.add(); break;
    case Verdict::served:
      // Only a reader who has asked the stream for its start may pass over missing offsets.
      if (!partition.gone)
        parts_.cache.add(partition.loading, {message.base, std::move(message.body), fold.place});
      std::erase_if(partition.copies, [&](const StreamMessage& copy) {
        return fold.owed.empty() || copy.sequence < fold.owed.front().first;
      });
      break;
    case Verdict::misplaced:
      misplaced_.add();
      keep_for_copy(partition, std::move(message), owed_before);
      break;
    case Verdict::given_up:
      misplaced_.add();
      context_.logger.error(
          "message_not_served",
          {{"stream", partition.stream},
           {"sequence", message.sequence},
           {"why", "its offsets were taken, and too many others wait for a copy"}});
      break;
  }
  plan_note(partition);
}

void Tracker::plan_note(Partition& partition) {
  // The note must be there before retention has emptied the stream.
  const Duration age = partition.facts.max_age;
  Duration delay = age > 0s ? std::min(kNoteDelay, age / 4) : kNoteDelay;
  if (!partition.based || partition.unnoted_messages >= kNoteMessages ||
      partition.unnoted_bytes >= kNoteBytes || partition.facts.first > partition.noted + 1)
    delay = 0s;
  partition.note_due =
      std::min(partition.note_due.value_or(MonoTime::max()), context_.loop.now() + delay);
}

rt::Task<Result<void>> Tracker::write_note(Partition& partition, Offset start, MonoTime deadline) {
  const nats::Sequence wanted = partition.fold.place.sequence;
  PartitionFold& fold = partition.fold;
  for (Backoff backoff;;) {
    if (!partition.ready) co_return fail(ErrorCode::unavailable, "the partition is being loaded");
    fold.producers.forget_before(context_.producers_expired_before());
    Note note{context_.directory.cluster_id(), partition.facts.created, fold};
    note.fold.start = std::max(fold.start, start);
    Result<SharedBytes> bytes = encode_note(note);
    if (!bytes) co_return std::unexpected(bytes.error());
    const std::uint64_t loading = partition.loading;
    const auto stored = co_await parts_.notes.write(partition.stream, std::move(*bytes),
                                                    partition.note_sequence, deadline);
    if (stored && loading == partition.loading) {
      partition.note_sequence = *stored;
      partition.noted = note.fold.place.sequence;
      partition.rejected_note = 0;
      partition.based = true;
      fold.start = std::max(fold.start, start);
      break;
    }
    if (!stored && is_lasting(stored.error())) co_return std::unexpected(stored.error());
    WEIR_CO_TRY(co_await look(partition, Depth::note, deadline));
    if (loading != partition.loading && start.value > 0)
      co_return fail(ErrorCode::unavailable, "the partition was loaded anew");
    if (partition.based && partition.noted >= wanted && fold.start >= start) break;
    const MonoTime next = context_.loop.now() + backoff.next();
    if (!stored && next >= deadline) co_return std::unexpected(stored.error());
    co_await rt::sleep_until(context_.loop, next);
  }
  partition.unnoted_messages = partition.unnoted_bytes = 0;
  partition.note_due.reset();
  if (fold.place.sequence > partition.noted) plan_note(partition);
  co_return Result<void>();
}

}  // namespace weir::gateway
