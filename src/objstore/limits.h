// The limits of the object store layer, with units.
#pragma once

#include <cstddef>
#include <cstdint>

#include "base/time.h"

namespace weir::objstore {

/// Amazon S3 allows 1,024 bytes; the shortest common limit.
inline constexpr std::size_t kNameBytesMax = 1'024;
/// The longest part of a name between two slashes; a file system allows 255 after escaping.
inline constexpr std::size_t kNamePartBytesMax = 240;
inline constexpr std::size_t kNamePartsMax = 16;
inline constexpr std::size_t kObjectBytesMax = std::size_t{1} << 30;
inline constexpr std::size_t kListPageObjectsMax = 1'000;
/// S3's DeleteObjects; drivers cut longer lists into calls of this size.
inline constexpr std::size_t kRemoveNamesPerCallMax = 1'000;

/// A call makes at most `attempts_max` attempts and begins none after `deadline`.
struct RetryLaw {
  int attempts_max;
  Duration deadline;
};
inline constexpr RetryLaw kRetryConditional{3, 5s};
inline constexpr RetryLaw kRetryOthers{6, 60s};
/// The bound of the pause before a retry doubles from the first value to the second.
inline constexpr Duration kRetryPauseFirst = 100ms;
inline constexpr Duration kRetryPauseMax = 5s;
/// This budget keeps a store in trouble from being asked several times as often as usual.
inline constexpr int kRetryBudgetTokensMax = 100;
inline constexpr int kRetryTokensPerRetry = 10;

/// One attempt, hedge included, ends after this time and some for its bytes at the slowest rate
/// that we put up with. A create is small, and everybody waits for it.
inline constexpr Duration kAttemptCreateMax = 8s;
inline constexpr Duration kAttemptReadMax = 10s;
inline constexpr Duration kAttemptOtherMax = 20s;
inline constexpr std::uint64_t kAttemptBytesPerSecondMin = 1'000'000;
/// A whole object of unknown size is given the time of one this large.
inline constexpr std::uint64_t kAttemptGetBytesAssumed = 16'000'000;

/// How many latencies are remembered for each kind of request, how many are needed before the first
/// hedge, and after how many the percentile is recomputed.
inline constexpr std::size_t kLatencySamplesMax = 256;
inline constexpr std::size_t kLatencySamplesMin = 32;
inline constexpr std::size_t kLatencySamplesPerUpdate = 16;
/// No hedge is sent sooner than this.
inline constexpr Duration kHedgeAfterMin = 5ms;
/// This budget bounds hedges to a tenth of the requests.
inline constexpr int kHedgeBudgetTokensMax = 100;
inline constexpr int kHedgeTokensPerHedge = 10;
/// How many attempts may still run although nobody waits for them.
inline constexpr std::size_t kStragglersMax = 64;

/// How many requests of one class may wait for their turn, and for how long.
inline constexpr std::size_t kGateWaitersMax = 4'096;
inline constexpr Duration kGateWaitMax = 10s;
/// After a store has throttled us, the request rate is never cut below this.
inline constexpr double kPaceRequestsPerSecondMin = 2;
/// The rate is cut at most this often.
inline constexpr Duration kPaceCutPause = 1s;
/// The rate limit is lifted after this long without throttling.
inline constexpr Duration kPaceForget = 60s;
/// The longest pause that a store's Retry-After may ask for.
inline constexpr Duration kPaceRetryAfterMax = 30s;

/// The size limit of files with credentials: keys, profiles, tokens.
inline constexpr std::size_t kCredentialFileBytesMax = std::size_t{1} << 20;

/// The start-up probe lets this many creators race for one name, in this many races.
inline constexpr std::size_t kProbeRacers = 8;
inline constexpr int kProbeRaces = 2;
/// How often a step of the probe may end with an unclear outcome.
inline constexpr int kProbeUnclearMax = 3;
/// How many pages of a listing the probe reads.
inline constexpr int kProbePagesMax = 10;

/// File driver: how long a conditional replace waits for the lock of its directory, and how often
/// it looks.
inline constexpr Duration kFileLockWaitMax = 5s;
inline constexpr Duration kFileLockPauseFirst = 50us;
inline constexpr Duration kFileLockPauseMax = 5ms;
/// Directories that a file store remembers to have made.
inline constexpr std::size_t kFileKnownDirectoriesMax = 4'096;
/// Objects of at least this size are written without the page cache, and ranges of them of at least
/// that size are read so: below, the disk's latency outweighs the copy.
inline constexpr std::size_t kFileDirectBytesMin = std::size_t{1} << 20;
inline constexpr std::size_t kFileDirectReadBytesMin = std::size_t{64} << 10;
/// The size of the buffers that direct writes are copied through, and how many are kept for reuse.
inline constexpr std::size_t kFileStagingBytes = std::size_t{1} << 20;
inline constexpr std::size_t kFileStagingKeptMax = 4;

static_assert(kNamePartBytesMax <= kNameBytesMax);
static_assert(kRetryPauseFirst <= kRetryPauseMax);
static_assert(kRetryTokensPerRetry <= kRetryBudgetTokensMax);
static_assert(kHedgeTokensPerHedge <= kHedgeBudgetTokensMax);
static_assert(kLatencySamplesMin <= kLatencySamplesMax);

}  // namespace weir::objstore
