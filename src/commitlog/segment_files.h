// SegmentFiles: the segment files that one process knows of, by their first positions.
//
// All but the last are sealed and durable. They are opened and scanned when a read needs them, and
// only a few stay open. Other brokers remove and replace them, so whoever misses a file lists the
// directory again. The last file is never removed; log_tail.h keeps it up to date.
//
// Every call requires the directory's turn.
// A part of FileLogDirectory, tested in file_log_test.cc and file_log_crash_test.cc.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "base/log.h"
#include "commitlog/directory_handle.h"
#include "commitlog/file_segment.h"
#include "commitlog/log_floor.h"

namespace weir::commitlog {

class SegmentFiles {
 public:
  SegmentFiles(DirectoryHandle& directory, LogFloor& floor, Logger& logger)
      : directory_(directory), floor_(floor), logger_(logger) {}

  /// Returns the last segment, or null if there is none.
  SharedSegment tail() const { return segments_.empty() ? nullptr : segments_.rbegin()->second; }
  Position next_position() const;
  /// Tells whether an open segment with a trusted index holds the entry.
  bool is_loaded(Position at) const;
  /// Tells whether the file for this position also holds earlier ones. Requires a segment.
  bool is_inside_a_file(Position at) const;
  std::vector<std::string> sealed_paths_from(Position first) const;

  /// Adds a segment that is not open yet, in place of any that begins at the same position.
  SharedSegment add(Position first);
  /// Adds the files of the directory that begin at `lowest` or later and are not known yet.
  Result<void> list_from(Position lowest);
  /// Learns which files before the last one other brokers have removed or copied.
  Result<void> list_sealed();
  /// Closes files that other brokers have removed, which keep their space while they are open.
  Result<void> close_removed();

  /// Returns the open segment that holds an entry before the end of the log.
  Result<SharedSegment> load(Position at);
  /// Explains why an entry cannot be had: precondition below the floor, corrupt otherwise.
  std::unexpected<Error> missing(Position at);

  /// Removes the files whose last entry lies between `first` and `last`. Requires the lock.
  Result<void> remove(Position first, Position last);
  /// Copies a sealed segment, from `at` on, to a file of its own. Requires the lock.
  Result<void> copy_from(FileSegment& segment, Position at);

 private:
  Result<SharedSegment> load_known(Position at);
  Result<void> open_sealed(FileSegment& segment, Position successor);
  void close_excess();

  DirectoryHandle& directory_;
  LogFloor& floor_;
  Logger& logger_;
  std::map<Position, SharedSegment> segments_;
};

}  // namespace weir::commitlog
