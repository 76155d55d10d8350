#include "app/file_limit.h"

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>

#include "http/curl/limits.h"
#include "http/limits.h"
#include "peers/limits.h"

namespace weir::app {
namespace {

/// Listeners, files of a directory store, and connections that watch brokers without links.
constexpr std::size_t kOwnDescriptors = 128;
constexpr std::size_t kLaneDescriptors = 4;
/// The cluster may grow after the start, so links are provided for the largest that weir aims at.
constexpr std::size_t kBrokersExpectedMax = 100;
/// Each broker is called and calls, and others have not yet said who they are.
constexpr std::size_t kLinkDescriptors = 2 * kBrokersExpectedMax + peers::kStrangersMax;
/// A connection takes about half of this outside of all pools.
constexpr std::uint64_t kMemoryBytesPerConnection = 16u << 10;

}  // namespace

void raise_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::size_t connections_max(std::uint64_t memory_bytes, DescriptorUsers users) {
  const std::size_t by_memory = memory_bytes / kMemoryBytesPerConnection;
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return by_memory;
  const std::size_t kept =
      kOwnDescriptors + http::ServerLimits{}.connections_max + users.lanes * kLaneDescriptors +
      users.remote_stores * http::curl::kConnectionsMax + (users.has_links ? kLinkDescriptors : 0);
  return std::min<std::size_t>(by_memory,
                               limit.rlim_cur - std::min<std::size_t>(kept, limit.rlim_cur / 2));
}

}  // namespace weir::app
