// DirectoryHandle: the directory of a file log as one process has it open, with its lock.
//
// Open files live on when their directory is removed or replaced, and would swallow acknowledged
// entries. So taking the lock includes a check that the path still leads to the locked file.
//
// A part of FileLogDirectory, tested in file_log_test.cc and file_log_crash_test.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "base/ids.h"
#include "commitlog/limits.h"
#include "rt/files.h"

namespace weir::commitlog {

struct FileLogOptions {
  /// The path is `{root}/log/{shard}`. It is created if it is missing.
  std::string directory;
  /// Without syncs, a power loss may lose or tear what was acknowledged.
  bool sync = true;
  std::uint64_t segment_bytes_target = kFileSegmentBytesTarget;
  std::uint32_t segment_entries_max = kFileSegmentEntriesMax;
};

/// Releases the lock of the directory when it is destroyed.
class HeldLock {
 public:
  explicit HeldLock(rt::File& file) : file_(&file) {}
  HeldLock(HeldLock&& other) noexcept : file_(std::exchange(other.file_, nullptr)) {}
  HeldLock& operator=(HeldLock&&) = delete;
  ~HeldLock() {
    if (file_) std::ignore = file_->unlock();
  }

 private:
  rt::File* file_;
};

class DirectoryHandle {
 public:
  DirectoryHandle(rt::FileSystem& files, FileLogOptions options)
      : files_(files), options_(std::move(options)) {}
  /// Creates the directory if it is missing, and makes its name durable.
  Result<void> make();
  Result<void> open_lock();

  rt::FileSystem& files() const { return files_; }
  const FileLogOptions& options() const { return options_; }
  const std::string& path() const { return options_.directory; }
  std::string path_of(const std::string& file) const { return path() + "/" + file; }

  /// Returns nothing if another process holds the lock.
  Result<std::optional<HeldLock>> try_lock();
  /// Fails with not_found unless the path of `file` still leads to it. `name` is for the message.
  Result<void> check_named(rt::File& file, const std::string& name) const;
  /// Fails with not_found if the directory was removed or replaced.
  Result<void> check_in_place() const { return check_named(*lock_file_, "the file `lock`"); }

  /// Returns the first positions of all segment files, in no order.
  Result<std::vector<Position>> list_segments();
  /// Makes the names in the directory durable, unless syncs are off.
  Result<void> sync_names();
  struct NewFile {
    std::string name;
    std::string temporary;
  };
  /// Makes a file appear whole and durable. Requires the lock.
  Result<void> publish(const NewFile& file, Bytes content);

 private:
  rt::FileSystem& files_;
  const FileLogOptions options_;
  std::unique_ptr<rt::File> lock_file_;
};

}  // namespace weir::commitlog
