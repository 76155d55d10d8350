// The limits of the Google Cloud Storage driver.
#pragma once

#include <cstddef>

#include "base/time.h"

namespace weir::objstore::gcs {

/// A request is allowed this long, plus time for its bytes.
inline constexpr Duration kRequestMax = 20s;
inline constexpr std::uint64_t kBytesPerSecondMin = 1'000'000;
/// The size limit of answers that are not objects: a page of 1,000 objects is about 1 MiB.
inline constexpr std::size_t kAnswerBytesMax = std::size_t{4} << 20;
/// How many deletions of one call run concurrently.
inline constexpr std::size_t kRemovesInFlight = 16;
/// The store takes about one write a second of one name.
inline constexpr Duration kSameNameGap = 1s;
inline constexpr std::size_t kPacedNamesMax = 4'096;
inline constexpr Duration kTokenWaitMax = 10s;
inline constexpr Duration kTokenServiceMax = 15s;
inline constexpr Duration kMetadataMax = 3s;
inline constexpr Duration kMetadataConnectMax = 1s;
inline constexpr Duration kJwtLife = 1h;
/// A web token from the future is refused, and our clock may be a little ahead.
inline constexpr Duration kJwtDatedBack = 10s;
/// How much of the store's own message is quoted in ours.
inline constexpr std::size_t kMessageCharsMax = 300;

}  // namespace weir::objstore::gcs
