// The endpoint at which a broker takes calls of other brokers. It stands last among its endpoints,
// and is never shown to a Kafka client.
//
// Tested in engine/members/linked_members_test.cc.
#pragma once

#include <string>
#include <string_view>

#include "api/catalog.h"
#include "rt/stream.h"

namespace weir::api {

/// No Kafka listener can have this name, so an older broker never takes it for one of those.
inline constexpr std::string_view kPeerListener = "@peer";
/// The endpoint's protocol is this prefix, followed by the fingerprint of the broker's key.
inline constexpr std::string_view kPeerProtocol = "weir1:";

inline BrokerEndpoint peer_endpoint(const rt::Endpoint& at, const std::string& key) {
  return {std::string(kPeerListener), std::string(kPeerProtocol) + key, at.host, at.port};
}

inline bool is_peer(const BrokerEndpoint& endpoint) {
  return endpoint.protocol.starts_with(kPeerProtocol);
}

/// Returns null if the broker takes no calls.
inline const BrokerEndpoint* peer_endpoint_of(const BrokerInfo& broker) {
  return !broker.endpoints.empty() && is_peer(broker.endpoints.back()) ? &broker.endpoints.back()
                                                                       : nullptr;
}

}  // namespace weir::api
