// ConnectionQuota: how many connections there are, in all and from each address, and how fast
// they come.
//
// Thread-safe: taken where connections are accepted, given back on their lanes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "broker/server_options.h"

namespace weir::broker {

class ConnectionQuota {
 public:
  explicit ConnectionQuota(ServerOptions options) : options_(std::move(options)) {}

  /// New limits apply to later connections; open ones stay open.
  void set_limits(ServerOptions options) {
    std::lock_guard lock(mutex_);
    options_ = std::move(options);
  }
  /// Whether max.connections or the creation rate holds the next connection back.
  bool must_wait(MonoTime now) const {
    std::lock_guard lock(mutex_);
    return total_ >= options_.connections_max || paid_until_ >= now + 1s;
  }
  /// Counts a new connection and returns an empty text, or returns why it is refused.
  std::string_view take(const std::string& host, MonoTime now) {
    std::lock_guard lock(mutex_);
    if (total_ >= options_.capacity)
      return "no room for more connections; raise the limit of open files (ulimit -n), or --memory";
    auto limit = options_.per_ip_overrides.find(host);
    const std::size_t most =
        limit == options_.per_ip_overrides.end() ? options_.connections_per_ip_max : limit->second;
    std::size_t& count = by_host_[host];
    if (count >= most) {
      if (count == 0) by_host_.erase(host);
      return "too many connections from this address";
    }
    ++count;
    ++total_;
    const auto rate = static_cast<Duration::rep>(options_.connections_per_second_max);
    paid_until_ = std::max(paid_until_, now) + Duration(1s) / rate;
    return {};
  }
  void give_back(const std::string& host) {
    std::lock_guard lock(mutex_);
    --total_;
    auto found = by_host_.find(host);
    if (--found->second == 0) by_host_.erase(found);
  }
  std::size_t total() const {
    std::lock_guard lock(mutex_);
    return total_;
  }

 private:
  mutable std::mutex mutex_;
  ServerOptions options_;
  /// Each connection uses up its share of a second; a second's worth may come at once.
  MonoTime paid_until_{};
  std::size_t total_ = 0;
  std::unordered_map<std::string, std::size_t> by_host_;
};

}  // namespace weir::broker
