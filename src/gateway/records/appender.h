// Appender: appends what waits, with one conditional publish under way per partition.
//
// A second publish behind the first would name a sequence that somebody else's message may take:
// the first is then refused and the second stored. So a publish carries all that waited instead.
//
// If an answer is lost, the same bytes are sent under the same condition until the fold shows who
// has the place. If every client has given up before that, the append is left alone. It may still
// land, but only before the next one, which has the same condition.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/append_plan.h"
#include "gateway/records/tracker.h"

namespace weir::gateway {

/// Subjects that begin like this end with the name of a stream. Gateways tell each other there of
/// an append, of a new start, and that they want a turn.
inline constexpr std::string_view kTailSubjects = "_kafka.tail.";
inline constexpr std::string_view kStartSubjects = "_weir.start.";
inline constexpr std::string_view kTurnSubjects = "_weir.turn.";
/// Weir's announcement of an append names its sequence in this header.
inline constexpr std::string_view kSequenceHeader = "Weir-Sequence";

class Appender {
 public:
  Appender(Context& context, Partitions& partitions, Tracker& tracker, StreamReader& reader);

  rt::Task<std::vector<api::ProduceOutcome>> produce(std::vector<api::ProduceItem> items,
                                                     MonoTime deadline);
  /// Makes sure that a task works on what the partition has to append.
  void wake(Partition& partition);
  /// Somebody has asked for a turn, with this text.
  void give_turn(Partition& partition, std::string_view asker);

  std::size_t appending() const { return appending_; }
  std::string space_trouble() const;
  std::string write_trouble() const;

 private:
  enum class Fate : std::uint8_t { landed, beaten, not_stored, unknown };
  struct Ending {
    Fate fate;
    Error error = {};
  };
  struct Trouble {
    std::string text;
    MonoTime first;
    MonoTime last;
  };

  rt::Task<void> refuse_unknown(engine::QueuedBatch batch);
  void enqueue(Partition& partition, engine::QueuedBatch batch);
  rt::Task<void> run(std::shared_ptr<Partition> partition);
  bool has_work(Partition& partition);
  void fail_batch(const Partition& partition, const Waiting& waiting, const Error& error) const;
  rt::Task<Result<void>> append_once(Partition& partition);
  AppendRules rules_for(const Partition& partition) const;
  rt::Task<Result<void>> collect_copies(Partition& partition);
  rt::Task<Result<void>> wait_for_predecessors(Partition& partition);
  rt::Task<Result<nats::PublishAnswer>> publish(const Partition& partition, const Flight& flight,
                                                MonoTime deadline);
  rt::Task<Ending> send(Partition& partition, Flight& flight);
  /// Takes a stored message for landed only if it can be read.
  rt::Task<Ending> read_back(Partition& partition, const Flight& flight);
  rt::Task<void> acknowledge(Partition& partition, Flight& flight, MonoTime began);
  rt::Task<Result<void>> after_lost_race(Partition& partition, nats::Sequence condition);
  void note_trouble(const Partition& partition, const Error& error);

  Context& context_;
  Partitions& partitions_;
  Tracker& tracker_;
  StreamReader& reader_;
  /// This gateway knows its own requests for a turn by this text.
  std::string name_;
  std::size_t appending_ = 0;
  std::optional<Trouble> no_room_;
  std::optional<Trouble> failing_;
  Histogram& append_time_;
  Counter& races_lost_;
  Counter& repeats_;
  Counter& copies_;
};

}  // namespace weir::gateway
