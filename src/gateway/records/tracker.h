// Tracker: brings the fold of a partition up to date with its stream, and stores it as a note.
//
// One look per partition is under way at a time. Callers who ask meanwhile share the next one. An
// append of this gateway may be folded during a look; nothing else changes a fold.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/message_cache.h"
#include "gateway/records/note_store.h"
#include "gateway/records/stream_reader.h"

namespace weir::gateway {

/// How much a look finds out. Each depth includes those before it.
enum class Depth : std::uint8_t {
  /// New messages are read, which proves nothing.
  tail,
  /// The stream is asked where it begins and ends.
  info,
  /// The note is read too, which tells of DeleteRecords at other gateways.
  note,
};

class Tracker {
 public:
  struct Parts {
    Context& context;
    StreamReader& reader;
    NoteStore& notes;
    MessageCache& cache;
    /// This is called after a look at a partition that owes copies.
    std::function<void(Partition&)> on_owed;
  };
  explicit Tracker(Parts parts);

  /// Returns after a look that began after this call. `not_found` means that the stream is missing.
  rt::Task<Result<void>> look(Partition& partition, Depth depth, MonoTime deadline);
  /// Repeats `look` through passing faults.
  rt::Task<Result<void>> insist(Partition& partition, Depth depth, MonoTime deadline);
  /// Looks in the background, and again as long as news arrive meanwhile.
  void follow(Partition& partition, Depth depth);
  /// Folds the next message of the stream.
  void apply(Partition& partition, StreamMessage message);
  /// Stores the fold of a loaded partition. It begins at `start` or above from then on.
  rt::Task<Result<void>> write_note(Partition& partition, Offset start, MonoTime deadline);

 private:
  rt::Task<void> follow_on(std::shared_ptr<Partition> partition, Depth depth);
  /// Returns false if the stream has to be asked.
  rt::Task<bool> read_tail(Partition& partition, MonoTime deadline);
  rt::Task<Result<void>> ask_stream(Partition& partition, Depth depth, MonoTime deadline);
  /// Drops a fold and a note that are about an earlier stream of the same name.
  rt::Task<Result<void>> check_identity(Partition& partition, const nats::StreamInfo& info,
                                        StoredNote& stored, MonoTime deadline);
  rt::Task<Result<bool>> is_about(const PartitionFold& fold, const nats::StreamInfo& info,
                                  MonoTime deadline);
  /// Unloads a partition whose stream no longer reaches `known`, or its note.
  Result<void> check_history(Partition& partition, const nats::StreamInfo& info,
                             nats::Sequence known, StoredNote& stored);
  void take_note(Partition& partition, StoredNote stored, bool is_behind);
  void unload(Partition& partition);
  /// Loads a partition that has no note.
  rt::Task<Result<void>> survey(Partition& partition, nats::Sequence last, MonoTime deadline);
  rt::Task<Result<void>> read_up_to(Partition& partition, nats::Sequence last, MonoTime deadline);
  rt::Task<Result<void>> find_start(Partition& partition, MonoTime deadline);
  Result<void> believe_absence(Partition& partition, nats::Sequence last);
  void plan_note(Partition& partition);

  Parts parts_;
  Context& context_;
  std::uint64_t loadings_ = 0;
  Counter& foreign_;
  Counter& misplaced_;
};

}  // namespace weir::gateway
