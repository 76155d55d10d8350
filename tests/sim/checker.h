// Checker: decides whether what clients saw of a cluster keeps weir's promises. Pure: it is told
// what was sent, acknowledged, read and refused, and knows nothing of brokers, stores or time.
//
// Every record carries the number of its stream (one producer's records to one partition) and its
// number in the stream, so each record that is read can be traced to the one that was sent. The
// checker keeps one log per partition, filled by whatever any reader saw of it; a reader that sees
// something else at a filled offset has found two values at one offset. `finish` compares that log
// with what was acknowledged.
//
// It reports, it does not stop: the first violation is the interesting one, later ones may be its
// consequences. Planted bugs (canary.h, tests/canaries) prove that it sees what it should.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "api/catalog.h"
#include "base/bytes.h"
#include "base/hash.h"
#include "base/ids.h"
#include "tests/sim/compacted_view.h"
#include "tests/sim/violation.h"

namespace weir::sim {

using api::PartitionRef;

using StreamId = std::uint32_t;

/// One record, as a reader got it.
struct Seen {
  Offset offset;
  StreamId stream = 0;
  std::uint32_t number = 0;
  /// The hash of everything in the record.
  std::uint64_t hash = 0;
  std::uint64_t key_hash = 0;
  bool tombstone = false;
};

/// One batch, as a reader got it.
struct SeenBatch {
  Offset base;
  std::int64_t base_timestamp_ms = 0;
  /// The hash of all bytes of the batch.
  std::uint64_t hash = 0;
};

/// What a producer does about a batch without a clear success.
enum class Retries : std::uint8_t {
  idempotent,  // sends it again with its sequence: each record once, and in order
  plain,       // sends it again: at least once
  none,        // gives it up: at most once, and in order as far as it was acknowledged
  unordered,   // gives it up: at most once, in any order
};

class Checker {
 public:
  // Producers report through the functions below.
  StreamId add_stream(PartitionRef at, Retries retries);
  /// Announces the next record of the stream, before it is sent for the first time.
  void sent(StreamId stream, const Seen& record, std::int64_t timestamp_ms = 0);
  struct Run {
    StreamId stream = 0;
    std::uint32_t first = 0;
    std::uint32_t count = 0;
  };
  /// Reports an acknowledgement. `base` is the offset of the run's first record, -1 where the
  /// answer did not say.
  void acknowledged(const Run& run, Offset base);
  /// Reports a refusal that no correct broker gives; see Violation::wrong_refusal.
  void refused_next(const Run& run, std::string_view why);

  // Readers report each answer as a Poll.
  struct Poll {
    std::string reader;
    PartitionRef at;
    Offset asked;
    /// All records of the answer; those before `asked` belong to the first batch.
    std::vector<Seen> records;
    /// Where the answer ends; -1: behind its last record.
    Offset next{-1};
    std::int64_t now_ms = 0;
    /// Whether the poll is part of a reading from start to end, with everything at rest.
    bool final = false;
  };
  void polled(const Poll& poll);
  /// Unless it is compacted, a batch has the same bytes on every broker and at every time.
  void batch_seen(PartitionRef at, const SeenBatch& batch, std::string_view who);

  /// What was known of a partition before a request began: no later answer may fall behind it.
  struct Known {
    Offset start_max;  // the start may have moved up to here
    Offset end_min;
  };
  Known known(PartitionRef at) const;
  void refused_range(PartitionRef at, Offset asked, Known before, std::string_view who);
  void refused_topic(PartitionRef at, std::string_view who);
  void answered_end(PartitionRef at, Offset end, Known before, std::string_view who);

  // Changes of topics are reported through the functions below.
  void topic_created(TopicId topic) { topics_[topic] = true; }
  /// From now on the topic may be gone.
  void topic_deletion_asked(TopicId topic) { topics_[topic] = false; }
  bool topic_exists(TopicId topic) const;
  /// The first record of a partition that weir has taken over has this offset.
  void begins_at(PartitionRef at, Offset first);
  /// From now on everything before `to` may be gone.
  void deletion_asked(PartitionRef at, Offset to);

  /// What a topic's settings let the brokers drop.
  struct Retention {
    std::int64_t ms = -1;
    std::int64_t bytes = -1;
  };
  void set_retention(TopicId topic, Retention retention) { retention_[topic] = retention; }
  const std::map<TopicId, Retention>& retention() const { return retention_; }
  /// A broker's state begins at `start`, with `bytes_left` behind it. Everything before may be gone
  /// if the topic's settings allow it at this time, by the clocks as they are.
  void start_seen(PartitionRef at, Offset start, std::uint64_t bytes_left, std::int64_t now_ms);
  /// A broker's clock shows so much more than the true time. One that is off by more than
  /// `kClockWrongMs` is wrong, and must count for nothing.
  void clock_seen(std::int64_t ahead_ms);
  static constexpr std::int64_t kClockWrongMs = 600'000;
  /// Sets a callback that runs before any check that depends on where a partition starts.
  void set_start_refresher(std::function<void()> refresh) { refresh_starts_ = std::move(refresh); }

  /// From now on the topic may be compacted.
  void compaction_asked(TopicId topic, std::int64_t delete_retention_ms);
  bool may_be_compacted(PartitionRef at) const { return compacted_.contains(at.topic); }

  /// Some offsets of the topic may stay unused. An answer may pass over these, and over no others.
  void allow_gaps(TopicId topic) { with_gaps_.insert(topic); }
  /// Counts the runs of offsets that answers have passed over.
  std::uint64_t gaps() const;

  // Reports the digest of a broker's state at a position.
  void digest(std::string_view broker, Position at, Hash128 digest);
  void report(Violation kind, std::string text);

  // The end: all brokers have been read from start to end.
  void final_reading_begins(PartitionRef at) { logs_[at].compacted.begin_final(); }
  void ended(PartitionRef at, Offset start, Offset end, Offset compacted_to = Offset(-1));
  void finish();

  const std::vector<Finding>& findings() const { return findings_; }
  std::uint64_t records_sent() const { return records_sent_; }
  std::uint64_t records_acknowledged() const { return records_acknowledged_; }
  std::uint64_t records_read() const { return records_read_; }

 private:
  /// The most that a drifting clock gains between two readings.
  static constexpr std::int64_t kClockGainMs = 1'000;
  struct Cell {
    StreamId stream = 0;
    std::uint32_t number = 0;
    /// Whether a reader saw the record; an answer to a producer fills a cell, too.
    bool read = false;
  };
  struct Record {
    std::uint64_t hash = 0;
    KeyedRecord keyed;
    bool acknowledged = false;
  };
  struct Stream {
    PartitionRef at;
    Retries retries = Retries::plain;
    std::vector<Record> records;
  };
  struct Log {
    std::map<Offset, Cell> cells;
    /// Answers have passed over the offsets from each key up to its value.
    std::map<Offset, Offset> gaps;
    std::map<Offset, std::uint64_t> batch_hashes;
    Offset first{0};
    Offset start_max{0};
    Offset committed_end{0};
    std::optional<Offset> start;
    std::optional<Offset> end;
    CompactedView compacted;
  };
  void place(Log& log, PartitionRef at, Offset offset, Cell cell, std::string_view who);
  void finish_log(PartitionRef at, const Log& log);
  void finish_gaps(PartitionRef at, const Log& log);
  void finish_order(PartitionRef at, const Log& log);
  void finish_streams();
  /// `counts`: per stream and record, how often it stands in its log.
  void finish_compacted(const std::vector<std::vector<std::uint32_t>>& counts);
  void report_compacted(PartitionRef at, CompactedView::Fault fault, Offset where);
  void take_poll(Log& log, const Poll& poll);
  static void take_gaps(Log& log, const Poll& poll);
  Log& log_of(PartitionRef at);
  std::string name_of(PartitionRef at) const;
  std::string name_of(Cell cell) const;

  std::vector<Stream> streams_;
  std::map<PartitionRef, Log> logs_;
  std::map<TopicId, bool> topics_;
  std::map<TopicId, Retention> retention_;
  std::set<TopicId> with_gaps_;
  /// Topics that may be compacted, with their delete.retention.ms.
  std::map<TopicId, std::int64_t> compacted_;
  /// The range of clock offsets among brokers whose clocks are about right; the clients' offset is
  /// 0.
  std::int64_t clock_least_ms_ = 0;
  std::int64_t clock_most_ms_ = 0;
  std::function<void()> refresh_starts_;
  std::map<Position, std::pair<Hash128, std::string>> digests_;
  std::vector<Finding> findings_;
  std::uint64_t records_sent_ = 0;
  std::uint64_t records_acknowledged_ = 0;
  std::uint64_t records_read_ = 0;
};

}  // namespace weir::sim
