// The limits of the S3 driver, with units.
#pragma once

#include <cstddef>

#include "base/time.h"
#include "objstore/limits.h"

namespace weir::objstore::s3 {

/// One attempt is allowed this long, plus a second for each MiB that it carries.
inline constexpr Duration kRequestTimeout = 20s;
/// The time allowed for reading an object whose length is not known before, or completing an
/// upload.
inline constexpr Duration kWholeObjectTimeout = 120s;
inline constexpr Duration kConnectTimeout = 3s;
/// The pause between two attempts to reach the store at the start.
inline constexpr Duration kReachPause = 500ms;
/// The time for the first attempt; it doubles after each that uses it up, to kRequestTimeout.
inline constexpr Duration kReachTimeout = 4s;
/// The longest wait for credentials; it does not count against the request's own timeout.
inline constexpr Duration kCredentialsTimeout = 10s;
/// The size limit of a refusal, or any answer that is not an object.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{8} << 20;
/// How much of the store's own message is quoted in ours.
inline constexpr std::size_t kMessageCharsMax = 300;

/// Plain puts over the first size go up in parts of the second, so many at a time. S3 wants parts
/// of 5 MiB at least and allows 10,000 of them.
inline constexpr std::size_t kMultipartBytesMin = std::size_t{64} << 20;
inline constexpr std::size_t kPartBytes = std::size_t{16} << 20;
inline constexpr std::size_t kPartsInFlightMax = 4;
/// An upload older than this was left behind by a process that died.
inline constexpr Duration kUploadStaleAfter = 24h;

/// How many deletions run concurrently on a store that takes one key per request.
inline constexpr std::size_t kRemovesInFlightMax = 16;
/// Signatures follow the store's clock if ours is off by an amount within these bounds. A smaller
/// offset cannot explain a refusal. A larger one is not drift, and a broker with such a clock
/// should not go on deleting by age.
inline constexpr Duration kClockDriftMin = 1min;
inline constexpr Duration kClockDriftMax = 1h;

/// S3 Express: a session lasts five minutes, and is renewed when less than this is left.
inline constexpr Duration kSessionRenewBefore = 60s;

static_assert(kPartBytes >= std::size_t{5} << 20);
static_assert(kObjectBytesMax / kPartBytes < 10'000);
static_assert(kObjectBytesMax <= std::size_t{5} << 30, "S3 takes no more in one PUT");

}  // namespace weir::objstore::s3
