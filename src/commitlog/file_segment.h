// A segment file of the file log, as far as one process has verified it.
//
// Tested in file_log_test.cc.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/ids.h"
#include "base/result.h"
#include "commitlog/file_frame.h"
#include "commitlog/file_records.h"
#include "rt/files.h"

namespace weir::commitlog {

/// An index says where the whole frames of a segment are.
struct SegmentIndex {
  Position first;
  /// The first frame sets the salt, so an empty file has none.
  std::optional<SegmentSalt> salt;
  /// The frames of the entries begin at these offsets, which kFileBytesMax keeps within 32 bits.
  std::vector<std::uint32_t> offsets;
  std::uint64_t entries_end = 0;
  /// The last whole frame, which may be the seal, ends here.
  std::uint64_t end = 0;
  bool sealed = false;
  /// The last damage that a scan stepped over ends here, or this is 0. Everything before it was
  /// durable. The damaged entries are held like others, and whoever reads one finds no whole frame.
  std::uint64_t damage_end = 0;

  Position next() const { return Position(first.value + offsets.size()); }
  bool holds(Position at) const { return at >= first && at < next(); }
  /// These return where the frame of an entry begins and ends. The index must hold the entry.
  std::uint64_t begin_of(Position at) const;
  std::uint64_t end_of(Position at) const;
  /// Tells whether a frame with this header may stand at `end`.
  bool expects(const FrameHeader& header) const;
  /// Tells whether the mark speaks of this file, and not of another that had its name.
  bool is_meant_by(const Mark& mark) const;
  void add(const FrameHeader& header);
  /// Forgets the frames that end after `offset`.
  void rewind(std::uint64_t offset);
};

enum class ScanStop : unsigned char {
  end,     // whole frames up to the end, or a seal
  damage,  // what stands at index.end is no whole frame that belongs there
};

/// Reads and verifies the frames from index.end to `size` and adds them. Steps over damage
/// where a whole frame behind it says that all before itself was durable.
Result<ScanStop> scan_frames(rt::File& file, std::uint64_t size, SegmentIndex& index);

/// A segment file is named `{first:020}.wlog`.
std::string segment_file_name(Position first);
std::optional<Position> position_of_segment_file(const std::string& name);
/// Says where an entry lies, for error messages.
std::string place_text(const std::string& path, Position at, std::uint64_t offset);

/// Reads and syncs may use `file` and `durable_end` at any time. The other members belong to
/// whoever has the directory's turn.
struct FileSegment {
  std::string path;
  std::unique_ptr<rt::File> file;
  SegmentIndex index;

  /// The bytes before this offset are known to survive a power loss. It only rises.
  std::atomic<std::uint64_t> durable_end = 0;
  /// From here to the end we wrote every byte through `file` and no sync has failed since. What
  /// lies between durable_end and here is rewritten before a sync of ours may vouch for it.
  std::uint64_t own_begin = 0;
  /// The file may differ from the index, so it must be scanned again from durable_end.
  bool doubtful = false;
  /// The directory was synced after the file was made.
  bool name_durable = false;
};

/// A segment is shared because reads and syncs go on while the directory forgets a removed one.
using SharedSegment = std::shared_ptr<FileSegment>;

}  // namespace weir::commitlog
