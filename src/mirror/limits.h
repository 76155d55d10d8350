// The limits of the mirror and of the comparison.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"
#include "client/limits.h"

namespace weir::mirror {

/// A round copies at most this much. The next one is read meanwhile, so memory holds two.
inline constexpr std::size_t kRoundBytesMax = 32u << 20;
/// The batches of one partition in a round. All but the first are under way together.
inline constexpr std::size_t kRoundBatchesMax = 16;
/// Batches are filled to this size before compression, or to what the target's topic takes.
inline constexpr std::size_t kBatchBytesMax = 1'000'000;

/// A run is a stretch of source offsets without a gap. These bound the runs that are remembered.
inline constexpr std::size_t kRoundRunsMax = 10'000;
inline constexpr std::size_t kPartitionRunsMax = 50'000;
inline constexpr std::size_t kRunsMax = 1'000'000;

/// A record of the journal takes no further entry once it has this size.
inline constexpr std::size_t kJournalRecordBytesTarget = 256u << 10;
/// The journal is written anew when it has grown by this much, plus twice its last full size.
inline constexpr std::size_t kJournalSlackBytes = 4u << 20;

/// Topics, groups and rights are looked at this often, but for a fifth of the time at most.
inline constexpr Duration kUpkeepPeriod = 5s;
inline constexpr int kUpkeepPauseFactor = 4;
/// How long one question of the upkeep is repeated, and how many are asked side by side.
inline constexpr Duration kAskTimeout = 10s;
inline constexpr std::size_t kAskedTogetherMax = 16;
inline constexpr std::size_t kTopicsPerRequestMax = 200;
inline constexpr std::int64_t kNewPartitionsPerRequestMax = 2'000;

/// A fetch waits this long for records, and less while there is other work. Kodansu answers a fetch
/// that may not wait with nothing.
inline constexpr Duration kIdleWait = 500ms;
inline constexpr Duration kBusyWait = 20ms;
/// A target that refuses the right sequence, or tells too early an end, is believed after this
/// long. Until then it may hold a batch that it does not show yet, because a replica is slow.
inline constexpr Duration kDoubtMax = 45s;
/// A fault is mentioned when it has lasted this long, and then again after each period.
inline constexpr Duration kSilentTroubleMax = 3s;
inline constexpr Duration kTroubleNotePeriod = 30s;
/// So many different notes are remembered, so that none is repeated.
inline constexpr std::size_t kNotesRememberedMax = 100'000;

/// The comparison reads this many partitions at a time, and this much of each.
inline constexpr std::size_t kComparedTogetherMax = 32;
inline constexpr std::uint32_t kComparedFetchBytes = 1u << 20;
/// It shows this much of a key or a value.
inline constexpr std::size_t kExcerptBytesMax = 40;

static_assert(kRoundBatchesMax < client::kInFlightRequestsMax);
static_assert(kRoundRunsMax < kPartitionRunsMax && kPartitionRunsMax < kRunsMax);

}  // namespace weir::mirror
