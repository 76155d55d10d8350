// Limits of the broker layer. Whatever a client can make us hold is bounded here; sizes that users
// may set are Kafka's options (config/) and start from the same values.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::broker {

/// A connection reads into this much memory until it knows a frame's length.
inline constexpr std::size_t kScratchBytes = 2048;
/// Every request has at least an API key, a version and a correlation id.
inline constexpr std::size_t kFrameBytesMin = 8;
/// This is the default of `socket.request.max.bytes`.
inline constexpr std::size_t kFrameBytesMaxDefault = 104'857'600;

/// A connection may have this many requests that are read but not yet answered.
inline constexpr std::size_t kInFlightRequestsMax = 512;
/// The unanswered requests of a connection may take this much; a single one may take more.
inline constexpr std::size_t kInFlightBytesMax = std::size_t{64} << 20;
/// Requests up to this size may use all of the pool that Produce cannot fill, larger ones half.
inline constexpr std::size_t kSmallRequestBytesMax = std::size_t{64} << 10;
/// These limit the read-only requests that a connection serves ahead of its writer, and the size of
/// their answers; a single answer may be larger. A client that pipelines hundreds of heavy
/// requests, or reads no answer, must not take the memory or the lane from others.
inline constexpr std::size_t kServedAheadMax = 8;
inline constexpr std::size_t kUnwrittenBytesMax = std::size_t{1} << 20;
/// AnswerRoom leaves the first bytes of an answer uncounted, lets other tasks run after each slice,
/// and waits only briefly for memory.
inline constexpr std::size_t kUncountedAnswerBytes = std::size_t{64} << 10;
inline constexpr std::size_t kAnswerSliceBytes = std::size_t{256} << 10;
inline constexpr Duration kAnswerRoomWaitMax = 1s;
/// The decoded size of a batch is first guessed as a multiple of its size on the wire.
inline constexpr std::size_t kDecodedBytesMin = std::size_t{64} << 10;
inline constexpr std::size_t kDecodedRatio = 8;
/// Answers are gathered into one write up to these limits.
inline constexpr std::size_t kWriteBatchBytesMax = std::size_t{8} << 20;
inline constexpr std::size_t kWriteBatchPartsMax = 512;

/// While others wait for memory, a half-sent request may pause no longer than this.
inline constexpr Duration kStalledFrameMax = 2s;

/// A reserved frame must be filled within `kFillGrace` and then one second per kFillBytesPerSecond,
/// so a peer that announces much and sends little does not keep the pool.
inline constexpr Duration kFillGrace = 30s;
inline constexpr std::size_t kFillBytesPerSecond = std::size_t{64} << 10;
/// How long a complete header may wait for room in the pool before its connection is closed.
inline constexpr Duration kReserveWaitMax = 60s;
/// A response must make progress within this, or the connection is closed.
inline constexpr Duration kWriteStallMax = 60s;
/// How often a lane looks at the deadlines of its connections.
inline constexpr Duration kSweepInterval = 1s;
/// Nobody sees a client leave while its connection is left unread. A change that has taken this
/// long then counts as given up. Clients wait longer by default.
inline constexpr Duration kUnwatchedChangeMax = 5s;
/// A draining connection stays open this long after its last answer. Closing a socket with unread
/// requests resets it, and a producer that loses its answers that way sends their records again.
inline constexpr Duration kDrainLinger = 100ms;
/// Accepting pauses this long when it fails or a limit on connections is reached.
inline constexpr Duration kAcceptPause = 100ms;

/// These limit the names and versions that a client reports about itself.
inline constexpr std::size_t kClientTextBytesMax = 255;
inline constexpr std::size_t kZoneBytesMax = 255;
/// A connection is told to read a partition elsewhere once in this period, and remembers the
/// partitions in so many bits.
inline constexpr Duration kRedirectPeriod = 10s;
inline constexpr std::size_t kRedirectMarks = 1024;
/// A zone that no broker has is logged once in this time.
inline constexpr Duration kZoneWarningPause = 60s;

/// The state takes no group id, member id or instance id that is longer than this.
inline constexpr std::size_t kGroupIdBytesMax = 4'096;
/// This limits the name of a group or metrics subscription that has configs.
inline constexpr std::size_t kResourceNameBytesMax = 255;
/// One Metadata request may create this many topics automatically.
inline constexpr std::size_t kAutoCreateTopicsMax = 1000;

/// One request may have this many calls about transactions under way.
inline constexpr std::size_t kTransactionCallsMax = 256;
/// These limit the regular expression of ListTransactions, and the memory of its compiled form.
inline constexpr std::size_t kIdPatternBytesMax = 1'024;
inline constexpr std::int64_t kIdPatternMemoryBytesMax = std::int64_t{256} << 10;
/// A worker matches this much of transactional ids before the deadline is looked at again.
inline constexpr std::size_t kIdMatchSliceBytes = std::size_t{64} << 10;
/// A refusal whose answer has no place for its reason is logged once in this time.
inline constexpr Duration kRefusalWarningPause = 10s;

/// All fetch sessions together remember this many partitions. A client whose session does not fit
/// sends full requests.
inline constexpr std::size_t kFetchSessionPartitionsMax = 1'000'000;
/// A session may be evicted for a bigger one only after it lived this long, and for any one after
/// it was unused that long.
inline constexpr Duration kFetchSessionEvictionAge = 120s;

/// A change of configs is tried this often while other changes keep getting in first.
inline constexpr int kGuardTriesMax = 8;
/// A longer config value is refused.
inline constexpr std::size_t kConfigValueBytesMax = 16'384;

/// Clients choose which metrics they push (KIP-714), so every dimension of them has a limit.
inline constexpr std::size_t kTelemetryClientsMax = 10'000;
inline constexpr std::size_t kTelemetrySeriesPerClientMax = 500;
inline constexpr std::size_t kTelemetrySeriesMax = 20'000;
inline constexpr std::size_t kTelemetryPointsMax = 10'000;
inline constexpr std::size_t kTelemetryAttributesMax = 16;
inline constexpr std::size_t kTelemetryLabelBytesMax = 128;
inline constexpr std::size_t kTelemetryPlainBytesMax = std::size_t{8} << 20;
/// These limit the regular expressions of a subscription, and the memory of each compiled one.
inline constexpr std::size_t kTelemetryMatchRulesMax = 16;
inline constexpr std::size_t kTelemetryPatternBytesMax = std::size_t{256} << 10;

/// Each lane logs misbehaving peers through a token bucket of this size and rate.
inline constexpr int kPeerLogBurst = 20;
inline constexpr Duration kPeerLogRefill = 1s;

static_assert(kScratchBytes <= 4096, "a connection without a complete header holds at most 4 KiB");
static_assert(kFrameBytesMin >= 8);
static_assert(kInFlightBytesMax >= kWriteBatchBytesMax);

}  // namespace weir::broker
