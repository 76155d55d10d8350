// The limits of the half of the gateway that keeps records.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::gateway {

/// The headers of an append take at most this much of `max_payload` and `max_msg_size`.
inline constexpr std::size_t kAppendHeaderBytesMax = 576;
/// Offsets jump this far where nobody knows at which one a partition ended.
inline constexpr std::int64_t kOffsetJump = std::int64_t{1} << 40;
/// A batch that reaches beyond this offset is foreign, and none is appended there.
inline constexpr std::int64_t kOffsetMax = INT64_MAX - 2 * kOffsetJump;
/// Some servers store messages from this sequence on, and then say that there are none.
inline constexpr std::uint64_t kHugeSequence = std::uint64_t{1} << 62;

/// A partition remembers this many producers; one more displaces the longest idle.
inline constexpr std::size_t kPartitionProducersMax = 4'096;
/// Runs of misplaced messages that wait for their copies. Further ones are not copied.
inline constexpr std::size_t kOwedRunsMax = 4'096;
/// Beyond this many zones of misplaced messages, neighbours are merged.
inline constexpr std::size_t kZonesMax = 64;
/// After a race with weir, later messages of old gateways line up behind the copies for this long.
inline constexpr Duration kHoldMax = 60s;

/// One round trip brings at most this many messages, and about this many bytes.
inline constexpr std::size_t kReadMessagesMax = 256;
inline constexpr std::size_t kReadBytesMax = 8u << 20;
/// All reads under way stay within this, since the server drops a client that is 64 MiB behind.
inline constexpr std::size_t kReadBytesAtOnceMax = 24u << 20;
/// Overlaps from before weir are looked for in this many messages, or bytes, before a message.
inline constexpr std::size_t kLookBackMessagesMax = 64;
inline constexpr std::size_t kLookBackBytesMax = 4u << 20;
/// One call works on this many partitions at once.
inline constexpr std::size_t kPartitionsAtOnceMax = 64;

/// A leader that is cut off from its replicas notices it, and stops answering, within this time.
inline constexpr Duration kCutOffLeaderMax = 15s;
/// A partition keeps track of this many refusals that wait for that time to pass.
inline constexpr std::size_t kDoubtedRefusalsMax = 1'024;
/// A request that no client's deadline bounds may take this long.
inline constexpr Duration kRequestMax = 5s;

/// A note is due after this many messages or bytes, or this long after the first of them.
inline constexpr std::uint64_t kNoteMessages = 1'000;
inline constexpr std::uint64_t kNoteBytes = 16u << 20;
inline constexpr Duration kNoteDelay = 30s;

static_assert(kReadBytesMax <= kReadBytesAtOnceMax && kLookBackBytesMax <= kReadBytesMax);

}  // namespace weir::gateway
