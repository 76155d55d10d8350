// NoteStore: the stream `weir-partitions`, which keeps the newest note of each partition.
//
// Tests: records_test.cc.
#pragma once

#include "gateway/records/context.h"
#include "gateway/records/note.h"

namespace weir::gateway {

struct StoredNote {
  /// The next note is written on condition of this sequence. It is 0 if there is no message.
  nats::Sequence sequence = 0;
  /// A message that cannot be decoded counts as no note.
  std::optional<Note> note = {};
};

class NoteStore {
 public:
  explicit NoteStore(Context& context);

  /// Creates the stream unless it exists.
  rt::Task<Result<void>> create(MonoTime deadline);
  rt::Task<Result<StoredNote>> read(std::string stream, MonoTime deadline);
  /// Returns the sequence of the new note. Fails with `precondition` unless `previous` is that of
  /// the stored one.
  rt::Task<Result<nats::Sequence>> write(std::string stream, SharedBytes note,
                                         nats::Sequence previous, MonoTime deadline);
  rt::Task<Result<void>> remove(std::string stream, MonoTime deadline);

 private:
  Context& context_;
  Counter& written_;
};

}  // namespace weir::gateway
