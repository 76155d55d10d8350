// The limits of the gateway's topics and offsets.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::gateway {

/// Requests make no topic larger than this, since each partition is a stream.
inline constexpr std::int32_t kStreamsPerTopicMax = 10'000;
/// These three are limits of the server.
inline constexpr std::int32_t kReplicasMax = 5;
inline constexpr std::size_t kDescriptionBytesMax = 4'096;
inline constexpr Duration kStreamAgeMin = 100ms;

/// A request to the server is given up after this long, and repeated after the pause.
inline constexpr Duration kStreamRequestWait = 5s;
inline constexpr Duration kStreamRetryPause = 200ms;
/// So many topics are worked on at once, and so many streams of each.
inline constexpr std::size_t kTopicsAtOnce = 16;
inline constexpr std::size_t kStreamsAtOnce = 16;
/// One command takes this many topics. With the longest marks they fit the smallest entry.
inline constexpr std::size_t kTopicsPerRound = 128;
/// With more topics to look at than this, all streams are listed instead.
inline constexpr std::size_t kTopicsToLookAtMax = 2'000;
/// A topic that has lost its highest streams keeps its partitions this long. That is longer than a
/// deletion may take.
inline constexpr Duration kShrinkPatience = 3min;

/// A commit waits this long for the offsets bucket, because it holds up its member's heartbeats.
inline constexpr Duration kBucketWriteWait = 3s;
inline constexpr std::size_t kKeysAtOnce = 1'024;

/// Each producer id of the log stands for this many, of which one is given out. None is below this
/// number, so none is the id that old gateways give out.
inline constexpr std::int64_t kProducerIdSpread = 1 << 20;

static_assert(kTopicsPerRound * (kDescriptionBytesMax + 1'024) < 900'000);

}  // namespace weir::gateway
