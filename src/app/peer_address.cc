#include "app/peer_address.h"

#include <algorithm>

#include "admin/door.h"

namespace weir::app {
namespace {

constexpr const char* kLoopback = "127.0.0.1";

/// A proxy on this machine hides the way to the bucket, and other machines cannot use an address
/// that is valid on one link only.
bool leads_out(const std::string& host) {
  return !host.empty() && !admin::is_loopback_address(host) && !host.starts_with("169.254.") &&
         !host.starts_with("fe80:");
}

}  // namespace

std::optional<std::string> default_peer_host(const Whereabouts& where) {
  if (where.log == LogPlace::memory) return std::nullopt;
  const std::vector<std::string>& hosts = where.client_hosts;
  const auto open = std::ranges::find_if_not(hosts, admin::is_loopback_address);
  if (where.log == LogPlace::directory || open == hosts.end()) return kLoopback;
  const bool serves_it = std::ranges::any_of(hosts, [&](const std::string& host) {
    return means_all_addresses(host) || host == where.toward_bucket;
  });
  return serves_it && leads_out(where.toward_bucket) ? where.toward_bucket : *open;
}

rt::Endpoint advertised_peer_address(const PeerOptions& options, const rt::Endpoint& bound,
                                     const Whereabouts& where) {
  rt::Endpoint at = options.advertised.value_or(options.at.value_or(bound));
  if (at.port == 0) at.port = bound.port;
  if (!means_all_addresses(at.host)) return at;
  const bool family_fits = at.host != "0.0.0.0" || !where.toward_bucket.contains(':');
  at.host = family_fits && leads_out(where.toward_bucket) ? where.toward_bucket : where.host_name;
  return at;
}

}  // namespace weir::app
