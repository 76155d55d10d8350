// LogFloor: the file `floor`, which holds the position below which entries may be gone.
//
// It is replaced by a rename, so a reader needs no lock and sees every raise that was answered.
// It is never removed: once it has been seen, its absence is an error and not a floor of 0.
//
// A part of FileLogDirectory, tested in file_log_test.cc and file_log_crash_test.cc.
#pragma once

#include <atomic>
#include <string>

#include "commitlog/directory_handle.h"

namespace weir::commitlog {

class LogFloor {
 public:
  explicit LogFloor(DirectoryHandle& directory) : directory_(directory) {}

  /// Returns 0 if the floor was never raised. It may run beside any other call.
  Result<Position> read();
  /// Replaces the floor. Requires the lock.
  Result<void> write(Position to);
  /// Tells whether this process has read or written the file.
  bool seen() const { return seen_; }
  std::string path() const { return directory_.path_of("floor"); }

 private:
  DirectoryHandle& directory_;
  std::atomic<bool> seen_ = false;
};

}  // namespace weir::commitlog
