// FlushUploader: writes one object of a flush to the store as a segment.
//
// Every attempt has a fresh name, because an upload whose answer was lost may still arrive, as an
// orphan. Used on the engine's loop.
//
// Tested in flush_queue_test.cc and engine/store_faults_test.cc.
#pragma once

#include <string>
#include <vector>

#include "engine/log/store_trouble.h"
#include "engine/produce/flush_parts.h"
#include "engine/produce/flush_plan.h"
#include "engine/segment/segment.h"

namespace weir::engine {

/// A segment that the store has confirmed.
struct UploadedSegment {
  Position born;
  Incarnation writer;
  std::uint64_t counter = 0;
  std::uint64_t bytes = 0;
  /// The regions of one object begin here.
  std::uint64_t first_byte = kSegmentHeaderBytes;
  /// Other brokers may have regions in the segment too.
  bool shared = false;
};

/// What a segment is made of: regions as its footer describes them, and their bytes back to back.
struct Regions {
  std::vector<SegmentRegion> described;
  BytesChain data;
};

/// `data` holds the stored bytes of the object's spans.
Regions regions_of(const state::State& state, const PlannedObject& object, BytesChain data);

class FlushUploader {
 public:
  explicit FlushUploader(FlushParts parts) : parts_(parts) {}

  /// The store may go on reading the regions' bytes after the task has ended.
  rt::Task<Result<UploadedSegment>> upload(Regions regions);
  /// Makes the regions a segment of this broker.
  BytesChain encode(Regions regions) const;
  /// Removes a segment that no command of this broker names or ever will. If that fails, or the
  /// segment is shared, it stays as an orphan.
  rt::Task<void> discard(UploadedSegment segment);
  /// From now on a failed upload is not repeated.
  void stop() { stopping_ = true; }
  /// Says why the store has taken no segments lately. The text is empty if all is well.
  std::string trouble() const;

 private:
  FlushParts parts_;
  StoreTrouble trouble_;
  bool stopping_ = false;
  std::size_t under_way_ = 0;
  /// At this time the store last confirmed an upload, or one began while none was under way.
  MonoTime last_progress_{};
};

}  // namespace weir::engine
