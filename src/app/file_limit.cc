#include "app/file_limit.h"

#include <sys/resource.h>

#include <algorithm>
#include <cstdint>

#include "http/curl/limits.h"
#include "http/limits.h"

namespace weir::app {
namespace {

/// Listeners, files of a directory store, and connections to other brokers.
constexpr std::size_t kOwnDescriptors = 128;
constexpr std::size_t kLaneDescriptors = 4;

}  // namespace

void raise_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

std::size_t descriptors_for_clients(DescriptorUsers users) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return SIZE_MAX;
  const std::size_t kept = kOwnDescriptors + http::ServerLimits{}.connections_max +
                           users.lanes * kLaneDescriptors +
                           users.remote_stores * http::curl::kConnectionsMax;
  return limit.rlim_cur - std::min<std::size_t>(kept, limit.rlim_cur / 2);
}

}  // namespace weir::app
