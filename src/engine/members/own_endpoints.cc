#include "engine/members/own_endpoints.h"

#include <algorithm>

#include "api/peer_endpoint.h"
#include "state/limits.h"

namespace weir::engine {
namespace {

bool same_address(const api::BrokerEndpoint& a, const api::BrokerEndpoint& b) {
  return a.host == b.host && a.port == b.port;
}

bool shares_client_address(const api::BrokerInfo& other, const Options& options) {
  for (const api::BrokerEndpoint& theirs : other.endpoints)
    for (const api::BrokerEndpoint& ours : options.endpoints)
      if (!api::is_peer(theirs) && !api::is_peer(ours) && same_address(theirs, ours)) return true;
  return false;
}

}  // namespace

bool takes_our_place(const api::BrokerInfo& other, const Options& options) {
  if (options.shared_identity && other.shared_identity) return false;
  return other.node_id == options.node_id ||
         (!options.shared_identity && shares_client_address(other, options));
}

std::string peer_endpoint_trouble(const Options& options,
                                  const std::vector<api::BrokerInfo>& brokers) {
  if (options.endpoints.empty() || !api::is_peer(options.endpoints.back())) return {};
  const api::BrokerEndpoint& ours = options.endpoints.back();
  if (options.endpoints.size() > state::kEndpointsPerBrokerMax)
    return "a broker registers at most " + std::to_string(state::kEndpointsPerBrokerMax) +
           " addresses; remove one --listen";
  if (ours.host.size() > state::kBrokerTextBytesMax)
    return "its host name is too long; correct --advertise peer=";
  for (const api::BrokerInfo& other : brokers) {
    // That may be this broker before its restart.
    if (other.node_id == options.node_id || shares_client_address(other, options)) continue;
    if (std::ranges::any_of(other.endpoints,
                            [&](const auto& at) { return same_address(at, ours); }))
      return "broker " + std::to_string(other.node_id.value) +
             " has the same address; give each broker an --advertise peer= that leads to it alone";
  }
  return {};
}

}  // namespace weir::engine
