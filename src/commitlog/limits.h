// The limits of the commit log layer, with units.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::commitlog {

/// No log takes a larger entry. An entry carries at most 1 MiB of inline records and its commands;
/// this leaves room for a batch at the greatest `message.max.bytes` that is usual.
inline constexpr std::size_t kEntryBytesMax = 16u << 20;
/// Every log takes entries of this size. It lies below the million bytes that a NATS server takes.
inline constexpr std::size_t kEntryBytesMin = 960u << 10;

/// A broker tries this often to raise the floor while others raise it too.
inline constexpr int kFloorAttemptsMax = 16;

/// File log: a segment file is closed when it holds this much.
inline constexpr std::uint64_t kFileSegmentBytesTarget = 64u << 20;
inline constexpr std::uint32_t kFileSegmentEntriesMax = 65'536;
/// A segment file is read no further than this, because offsets in it have 32 bits.
inline constexpr std::uint64_t kFileBytesMax = 0xffff'ffff;
/// A scan searches this far past damage for a frame that tells corruption from a torn write.
inline constexpr std::uint64_t kFileDamageBytesMax = 128u << 20;
/// This many segments keep their file open and their index (4 bytes per entry) in memory.
inline constexpr std::size_t kFileOpenSegmentsMax = 8;
/// A scan reads this much at a time.
inline constexpr std::size_t kFileScanBytes = 1u << 20;
/// An operation waits this long for the lock of the directory, with growing pauses between tries.
/// The lock is held while an entry is written to the page cache, never during a sync.
inline constexpr Duration kFileLockWaitMax = 5s;
inline constexpr Duration kFileLockPauseFirst = 20us;
inline constexpr Duration kFileLockPauseMax = 2ms;

static_assert(kEntryBytesMin <= kEntryBytesMax);
static_assert(kEntryBytesMax < kFileSegmentBytesTarget);
static_assert(kFileSegmentBytesTarget + kEntryBytesMax < kFileDamageBytesMax);
static_assert(kFileLockPauseFirst <= kFileLockPauseMax);

}  // namespace weir::commitlog
