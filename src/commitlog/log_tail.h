// LogTail: the end of a file log, where several processes append and any may die half way.
//
// It verifies what others have appended, follows them into new segment files, cuts their torn
// writes, and appends frames. Bytes that were once durable are never cut: damage there is
// corruption. Every call requires the directory's turn and its lock.
//
// A part of FileLogDirectory, tested in file_log_test.cc and file_log_crash_test.cc.
#pragma once

#include <cstdint>

#include "base/log.h"
#include "commitlog/directory_handle.h"
#include "commitlog/durability.h"
#include "commitlog/log_floor.h"
#include "commitlog/segment_files.h"
#include "rt/random.h"

namespace weir::commitlog {

class LogTail {
 public:
  struct Parts {
    DirectoryHandle& directory;
    LogFloor& floor;
    Durability& durability;
    SegmentFiles& segments;
    Logger& logger;
  };
  LogTail(Parts parts, std::uint64_t salt_seed) : parts_(parts), salts_(salt_seed) {}

  /// Catches up with the directory. Afterwards the last segment is open and ends in a whole frame.
  Result<void> refresh();
  /// Writes one frame without a sync. Only after the error unknown_outcome may a failed write have
  /// left it in the file.
  Result<void> append(FileSegment& tail, FrameKind kind, const BytesChain& payload);
  /// Creates the next segment file. Requires that the one before it is sealed and durable.
  Result<void> begin_segment(Position first);

 private:
  Result<void> recover();
  Result<void> open(FileSegment& segment);
  Result<bool> find_successor(FileSegment& tail);
  Result<void> scan_appended(FileSegment& tail, std::uint64_t size);
  Result<void> cut_torn_write(FileSegment& tail, std::uint64_t size);

  Parts parts_;
  rt::SeededRandom salts_;
  bool recovered_ = false;
};

}  // namespace weir::commitlog
