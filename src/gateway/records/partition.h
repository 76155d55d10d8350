// Partition: all that a gateway holds in memory of one partition, and the table of them.
//
// A partition is opened when it is first asked for, and closed when it has been idle for long.
// Every task that works on one shares its ownership, because its topic may be deleted meanwhile.
//
// Tests: records_test.cc.
#pragma once

#include <array>
#include <deque>
#include <list>
#include <map>
#include <memory>

#include "engine/produce/produce_call.h"
#include "gateway/records/context.h"
#include "gateway/records/partition_fold.h"
#include "rt/turn.h"

namespace weir::gateway {

/// A batch that waits for its append.
struct Waiting {
  engine::QueuedBatch batch;
  /// Nothing more is done for the batch from then on.
  MonoTime abandon_at;
  /// A batch ahead of its sequence has waited since then, and is refused at `give_up`.
  std::optional<MonoTime> held_since = {};
  MonoTime give_up = {};
  /// Its producer's next sequence was this when the batch was last judged.
  std::int32_t expected = -1;
  /// A batch that is part of an append has this offset.
  Offset base{-1};
};

/// An append. At most one message can follow `condition`, however often it is sent.
struct Flight {
  nats::Sequence condition = 0;
  StreamMessage message;
  std::vector<Waiting> batches;
  std::size_t copies = 0;
  /// The fold has met this message, or another one in its place.
  bool landed = false;
  bool beaten = false;
};

/// Something that a replicated stream's leader said, which is false if that leader is cut off.
class Doubt {
 public:
  /// Notes that it was said again, and tells whether it can be believed by now.
  bool is_settled(std::int32_t replicas, MonoTime now) {
    if (!since_ || now - last_ > 4 * kCutOffLeaderMax) since_ = now;
    last_ = now;
    return replicas <= 1 || now - *since_ >= kCutOffLeaderMax;
  }
  MonoTime last() const { return last_; }
  void clear() { since_.reset(); }

 private:
  std::optional<MonoTime> since_;
  MonoTime last_;
};

/// What the server last said of a partition's stream.
struct StreamFacts {
  nats::UnixNanos created = 0;
  /// Appends go to this subject. It is empty if the stream takes none.
  std::string subject;
  std::int32_t replicas = 1;
  Duration max_age{0};
  std::int64_t max_bytes = -1;
  std::int64_t max_message_bytes = -1;
  bool refuses_when_full = false;
  bool allow_direct = false;
  nats::Sequence first = 1;
  std::uint64_t messages = 0;
  std::uint64_t bytes = 0;

  std::size_t message_bytes() const {
    return std::max<std::uint64_t>(1, bytes / std::max<std::uint64_t>(1, messages));
  }
  /// Returns how many messages before a given one are searched for an overlap from before weir.
  std::size_t look_back() const {
    return std::clamp<std::size_t>(kLookBackBytesMax / message_bytes(), 2, kLookBackMessagesMax);
  }
};

struct Partition : std::enable_shared_from_this<Partition> {
  Partition(rt::Loop& loop, api::PartitionRef ref, std::string name)
      : at(ref), stream(std::move(name)), changed(loop), load_turn(loop) {}

  api::PartitionInfo info() const;
  /// Whether there are misplaced messages that can still be copied.
  bool owes() const {
    return !fold.owed.empty() && (!copies.empty() || copies_through < fold.owed.back().last);
  }
  /// Whether consumers are reading here, so that news should be read at once.
  bool is_watched(MonoTime now) const { return !parked.empty() || now < watched_until; }
  /// A leader that is cut off shows an old end, so a refusal that rests on the end is believed only
  /// if it stays so. These are called after a look, and tell whether it may be said by now.
  bool stays_beyond(Offset offset, MonoTime now) {
    return stays(ProducerId(-1), offset.value, now);
  }
  bool stays(ProducerId producer, std::int64_t expected, MonoTime now);
  /// Wakes the parked fetches.
  void tell_readers();

  const api::PartitionRef at;
  const std::string stream;
  StreamFacts facts;
  PartitionFold fold;
  /// Each loading of a partition has a number of its own; 0 means that it is not loaded. What was
  /// read under another number is void.
  std::uint64_t loading = 0;
  /// The fold has reached the end of the stream since it was loaded.
  bool ready = false;
  /// The server knows no such stream.
  bool missing = false;
  /// The partition has left the table.
  bool gone = false;
  MonoTime used;
  /// This is notified when a look or an append ends, and when there is something to append.
  rt::Event changed;

  // --- for Tracker ---
  /// There may be news: messages, of which the last known has `announced`, or a new note.
  bool stale = false;
  bool note_stale = false;
  nats::Sequence announced = 0;
  bool looking = false;
  bool following = false;
  /// Looks are counted, and for each depth the last one that succeeded is kept.
  std::uint64_t looks = 0;
  std::array<std::uint64_t, 3> passed{};
  MonoTime info_at;
  MonoTime note_at;
  /// When the stream began at this message, its first batch had this offset.
  nats::Sequence start_for = 0;
  Offset first_base{0};
  /// After a rollback, offsets below this one are not given out again.
  Offset floor_after_rollback{0};
  Doubt shorter;
  Doubt absent;
  std::map<std::pair<ProducerId, std::int64_t>, Doubt> refusals;

  // --- for notes ---
  /// The fold is stored, or goes on from one that is. Nothing is appended before that.
  bool based = false;
  bool noting = false;
  nats::Sequence note_sequence = 0;
  /// This note does not fit the stream, and is passed over.
  nats::Sequence rejected_note = 0;
  /// The stored note has folded up to this message.
  nats::Sequence noted = 0;
  std::uint64_t unnoted_messages = 0;
  std::uint64_t unnoted_bytes = 0;
  std::optional<MonoTime> note_due;
  MonoTime note_retry = MonoTime::min();

  // --- for Appender ---
  bool appending = false;
  std::list<Waiting> queue;
  Flight* flight = nullptr;
  /// These are the misplaced messages up to `copies_through` that still exist.
  std::vector<StreamMessage> copies;
  nats::Sequence copies_through = 0;
  Doubt owed_absent;
  /// The fold includes everything that was appended before this time.
  MonoTime proved_at = MonoTime::min();
  /// Messages of old gateways are looked at until then, since they may have raced with ours.
  MonoTime racing_until = MonoTime::min();
  std::uint32_t races_lost = 0;
  Duration append_time{0};
  MonoTime pause_until = MonoTime::min();
  /// Producers up to this id may have written to a deleted topic of the same name.
  ProducerId resume_id_max{-1};

  // --- for readers ---
  std::list<rt::Event*> parked;
  MonoTime watched_until = MonoTime::min();
  rt::Turn load_turn;
  /// Without batches, this many messages are asked for at once.
  std::size_t width = kReadMessagesMax;
  std::size_t recent_message_bytes = 0;
  nats::Sequence greatest_read = 0;
  /// Until these times nobody tries to switch direct gets on, and none is made.
  MonoTime direct_retry = MonoTime::min();
  MonoTime direct_pause = MonoTime::min();
};

class Partitions {
 public:
  using Table = std::map<api::PartitionRef, std::shared_ptr<Partition>>;

  explicit Partitions(Context& context) : context_(context) {}

  /// Says why the directory has no such partition, or returns `none`.
  api::Refusal refusal_of(api::PartitionRef at) const;
  /// Returns null if the directory has no such partition. The server is not asked.
  std::shared_ptr<Partition> open(api::PartitionRef at);
  Partition* find(api::PartitionRef at) const;
  Partition* find(std::string_view stream) const;
  const Table& all() const { return table_; }
  std::vector<std::shared_ptr<Partition>> of_topic(TopicId topic) const;
  void close(Partition& partition);
  /// Lets the producers of a deleted partition go on in a new one of the same name.
  void keep_producers_of(const Partition& partition);

 private:
  static constexpr std::size_t kDeletedMax = 10'000;

  Context& context_;
  Table table_;
  std::map<std::string, Partition*, std::less<>> by_stream_;
  std::map<std::string, ProducerId> deleted_;
};

}  // namespace weir::gateway
