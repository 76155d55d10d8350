// Limits of the layer `state`, named with units.
//
// They are part of the fold: raising or lowering one changes outcomes, so it takes a new feature
// level. Broker-side limits (options, requests) are elsewhere and may only be stricter.
#pragma once

#include <cstddef>
#include <cstdint>

#include "api/limits.h"

namespace weir::state {

// --- entries ---
inline constexpr std::size_t kEntrySectionsMax = 16;
/// Bounds the commands section after decompression.
inline constexpr std::size_t kEntryCommandBytesMax = std::size_t{32} << 20;
/// Bounds the number of commands, and of command groups, in one entry.
inline constexpr std::size_t kEntryCommandsMax = 65'536;
/// A commands section longer than this is compressed, if that makes it smaller.
inline constexpr std::size_t kEntryCompressBytesMin = 512;

// --- spans and objects ---
inline constexpr std::size_t kSpansPerCommandMax = 65'536;
inline constexpr std::int64_t kSegmentBytesMax = std::int64_t{1} << 30;
/// The digest is kept for this many recent positions.
inline constexpr std::size_t kDigestsKept = 4'096;
/// One run of ReplaceSpans may put in this many spans.
inline constexpr std::size_t kSpansPerRunMax = 4'096;
/// Changes are listed one by one up to these numbers; beyond, everything counts as changed.
inline constexpr std::size_t kChangedPartitionsMax = 65'536;
inline constexpr std::size_t kChangedGroupsMax = 65'536;
inline constexpr std::size_t kNotedSnapshotsKept = 4;

// --- topics ---
inline constexpr std::size_t kPartitionsMax = 1'000'000;
inline constexpr std::size_t kConfigsPerResourceMax = 100;
inline constexpr std::size_t kConfigKeyBytesMax = 255;
inline constexpr std::size_t kConfigValueBytesMax = 32'767;
/// This many client metrics subscriptions and groups may have configs of their own.
inline constexpr std::size_t kConfigResourcesMax = 10'000;
inline constexpr std::size_t kResourceNameBytesMax = 255;

// --- producers ---
inline constexpr std::size_t kProducerIdsMax = 1'000'000;
/// From level 2, this many pairs of producer and partition are remembered. Beyond that, each
/// accepted run displaces a bounded number of the longest idle producers.
inline constexpr std::size_t kProducerPairsMax = 4'000'000;
inline constexpr std::size_t kProducersDisplacedPerRunMax = 1'000;
/// From level 2, the next sequence is kept for this many forgotten pairs.
inline constexpr std::size_t kResumePointsMax = 262'144;
inline constexpr std::int32_t kProducerIdBlockMax = 1'000'000;
/// Sequences and offsets are remembered for at least this many batches per producer and partition.
inline constexpr std::int32_t kBatchesRemembered = 5;

// --- transactions (more in api/limits.h) ---
/// Beyond these limits a new id displaces those that have been unchanged for longest.
inline constexpr std::size_t kTransactionalIdsMax = 1'000'000;
inline constexpr std::uint64_t kTransactionalIdBytesTotalMax = std::uint64_t{256} << 20;
/// A new producer id follows this epoch, so that the epoch of a marker always fits.
inline constexpr std::int16_t kTransactionEpochMax = 32'766;

// --- groups ---
inline constexpr std::size_t kGroupsMax = 1'000'000;
/// Bounds the ids of groups, members, instances and clients, and the names of hosts and protocols.
inline constexpr std::size_t kGroupTextBytesMax = 4'096;
inline constexpr std::size_t kGroupMembersMax = 100'000;
inline constexpr std::size_t kProtocolsPerMemberMax = 100;
/// Bounds the metadata of all protocols of a member together, and separately its assignment.
inline constexpr std::size_t kMemberBytesMax = std::size_t{4} << 20;
/// Bounds the memory of all groups and members together.
inline constexpr std::uint64_t kGroupBytesMax = std::uint64_t{1} << 30;
inline constexpr std::int32_t kConsumerEpochMax = 0x7fffffff;
inline constexpr std::size_t kGroupOffsetsMax = 10'000'000;
inline constexpr std::size_t kOffsetMetadataBytesMax = 32'767;
/// Bounds the committed metadata of all groups together.
inline constexpr std::uint64_t kOffsetMetadataTotalMax = std::uint64_t{512} << 20;

// --- brokers ---
inline constexpr std::size_t kBrokersMax = 1'000;
inline constexpr std::size_t kEndpointsPerBrokerMax = 16;
inline constexpr std::size_t kBrokerConfigNodesMax = 10'000;
inline constexpr std::size_t kClusterIdBytesMax = 249;
/// Bounds each text of a registration: zone, listener, protocol, host and version.
inline constexpr std::size_t kBrokerTextBytesMax = 255;

// --- time and digests ---
/// A larger step of the cluster's clock is ignored until it has been claimed for so long.
inline constexpr std::int64_t kClockStepMaxMs = 3'600'000;
inline constexpr std::int64_t kClockSettleMs = 600'000;
/// From feature level 2, a restarted broker confirms a pending step of the clock if its own reading
/// is at most this much later than the last one that claimed the step.
inline constexpr std::int64_t kClockDowntimeMaxMs = 180 * kClockStepMaxMs;
inline constexpr std::size_t kClockMarksMax = 1'024;
/// One snapshot may receive this many votes; more are refused.
inline constexpr std::size_t kDigestVotesMax = 4'096;

// --- snapshots ---
inline constexpr std::size_t kSnapshotSectionsMax = 64;

static_assert(api::kPartitionsPerTopicMax <= static_cast<std::int64_t>(kPartitionsMax));
static_assert(api::kPartitionsPerTransactionMax <= kSpansPerCommandMax, "one command ends it");
static_assert(api::kOpenTransactionsMax < kProducerIdsMax &&
                  api::kOpenPartitionsMax < kProducerPairsMax,
              "producers with an open transaction are never displaced");
static_assert(kSegmentBytesMax <= 0xffffffff, "places inside a segment are 32-bit");
static_assert(kSpansPerCommandMax >= 3'000, "a flush of 3,000 spans is one command");

}  // namespace weir::state
