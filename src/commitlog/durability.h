// Durability: which bytes of a file log survive a power loss, and the syncs that extend them.
//
// The evidence is a sync of ours that succeeded, or the file `mark`, which every broker writes
// after such a sync. Our sync vouches only for bytes that we wrote since the last failure; any
// others are verified and written again first. file_directory.h has the reason.
//
// A sync takes four steps, so that appends can go on while the disk works: FileLogDirectory's
// `plan_sync`, `try_rewrite` if the plan has foreign bytes, `sync`, and `finish_sync`. Only
// `is_durable` and `sync` may be called without the directory's turn.
//
// A part of FileLogDirectory, tested in file_log_test.cc and file_log_crash_test.cc.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/log.h"
#include "commitlog/directory_handle.h"
#include "commitlog/file_records.h"
#include "commitlog/file_segment.h"

namespace weir::commitlog {

/// A plan copies what a sync needs to know of a segment, which may grow while the sync runs.
struct SyncPlan {
  SharedSegment segment;
  Position first;
  SegmentSalt salt;
  std::uint64_t durable_end = 0;
  std::uint64_t own_begin = 0;
  std::uint64_t end = 0;
  bool name_durable = false;
  bool is_tail = false;
  /// Another broker's sync has already covered everything up to `end`.
  bool marked = false;

  bool has_foreign_bytes() const { return durable_end < own_begin; }
};

class Durability {
 public:
  explicit Durability(DirectoryHandle& directory) : directory_(directory) {}
  /// Fails if there are segment files but no mark. Call it before `open_mark` creates one.
  Result<void> check_mark(Logger& logger);
  Result<void> open_mark();

  /// Returns nothing if the mark is empty or cannot be read.
  std::optional<Mark> read_mark();
  /// Raises the durable end of a segment to what the mark vouches for.
  void apply_mark(FileSegment& segment);
  /// Tells whether the bytes before `target` are known to be durable. It makes no file call.
  bool is_durable(const FileSegment& segment, std::uint64_t target) const;

  /// Writes the foreign bytes of a plan again. Returns false if another process holds the lock.
  Result<bool> try_rewrite(SyncPlan& plan);
  /// Only one sync may run at a time, because the kernel reports an error to only one of two.
  Result<void> sync(const SyncPlan& plan);
  /// Records the result in the segment, without a file call. It must precede the next plan.
  static void finish_sync(const SyncPlan& plan, bool succeeded);
  /// Syncs files that nobody writes to any more. Those that are gone are skipped.
  Result<void> sync_files(const std::vector<std::string>& paths);

 private:
  DirectoryHandle& directory_;
  std::unique_ptr<rt::File> mark_file_;
};

}  // namespace weir::commitlog
