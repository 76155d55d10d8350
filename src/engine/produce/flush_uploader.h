// FlushUploader: writes one object of a flush to the store as a segment.
//
// Every attempt has a fresh name, because an upload whose answer was lost may still arrive, as an
// orphan. Used on the engine's loop.
//
// Tested in flush_queue_test.cc and engine/store_faults_test.cc.
#pragma once

#include <string>

#include "engine/log/store_trouble.h"
#include "engine/produce/flush_parts.h"
#include "engine/produce/flush_plan.h"

namespace weir::engine {

/// A segment that the store has confirmed.
struct UploadedSegment {
  Position born;
  Incarnation writer;
  std::uint64_t counter = 0;
  std::uint64_t bytes = 0;
};

class FlushUploader {
 public:
  explicit FlushUploader(FlushParts parts) : parts_(parts) {}

  /// `regions` holds the stored bytes of the spans of `object`; both outlive the task. The store
  /// may go on reading what it borrowed after the task has ended.
  rt::Task<Result<UploadedSegment>> upload(const PlannedObject& object, const Loan& regions);
  /// Removes a segment that no command names or ever will. If that fails, it stays as an orphan.
  rt::Task<void> discard(UploadedSegment segment);
  /// From now on a failed upload is not repeated.
  void stop() { stopping_ = true; }
  /// Says why the store has taken no segments lately. The text is empty if all is well.
  std::string trouble() const;

 private:
  BytesChain encode_object(const PlannedObject& object, const BytesChain& data) const;

  FlushParts parts_;
  StoreTrouble trouble_;
  bool stopping_ = false;
  std::size_t under_way_ = 0;
  /// At this time the store last confirmed an upload, or one began while none was under way.
  MonoTime last_progress_{};
};

}  // namespace weir::engine
