#include "broker/placement.h"

#include <algorithm>

#include "api/peer_endpoint.h"
#include "api/preferred_broker.h"
#include "base/ensure.h"

namespace weir::broker {

std::size_t replicas_listed(std::int16_t factor) {
  constexpr std::int16_t kListedMax = 16;
  return static_cast<std::size_t>(std::clamp<std::int16_t>(factor, 1, kListedMax));
}

Placement::Placement(const api::Engine& engine, std::string_view listener,
                     const std::optional<std::string>& zone)
    : engine_(engine), listener_(listener), zone_(zone) {}

const api::BrokerInfo* Placement::shared_self() const {
  for (const api::BrokerInfo& broker : brokers())
    if (broker.node_id == engine_.node_id()) return broker.shared_identity ? &broker : nullptr;
  return nullptr;
}

VisibleBroker Placement::visible(const api::BrokerInfo& broker) const {
  VisibleBroker out{.id = broker.node_id, .rack = broker.zone};
  for (const api::BrokerEndpoint& endpoint : broker.endpoints) {
    if (api::is_peer(endpoint)) continue;
    const bool right = endpoint.listener == listener_;
    // A broker without that listener is better named by another address than not at all.
    if (!right && !out.host.empty()) continue;
    out.host = endpoint.host;
    out.port = endpoint.port;
    if (right) break;
  }
  return out;
}

std::vector<VisibleBroker> Placement::visible() const {
  if (const api::BrokerInfo* self = shared_self()) return {visible(*self)};
  std::vector<VisibleBroker> out;
  for (const api::BrokerInfo& broker : brokers()) out.push_back(visible(broker));
  return out;
}

std::optional<VisibleBroker> Placement::find(NodeId node) const {
  for (const api::BrokerInfo& broker : brokers())
    if (broker.node_id == node) return visible(broker);
  return std::nullopt;
}

NodeId Placement::leader(api::PartitionRef at) const {
  ENSURE(known());
  if (shared_self()) return engine_.node_id();
  return api::leader_of(brokers(), at, zone_).node_id;
}

std::vector<std::int32_t> Placement::replicas(NodeId leader, std::int16_t factor) const {
  const auto count = replicas_listed(factor);
  std::vector<std::int32_t> out = {leader.value};
  if (shared_self()) {
    out.resize(count, leader.value);
    return out;
  }
  const auto first = std::ranges::find(brokers(), leader, &api::BrokerInfo::node_id);
  std::size_t at = static_cast<std::size_t>(first - brokers().begin());
  while (out.size() < count) {
    at = (at + 1) % brokers().size();
    out.push_back(brokers()[at].node_id.value);
  }
  return out;
}

NodeId Placement::coordinator(std::string_view key) const {
  ENSURE(known());
  if (shared_self()) return engine_.node_id();
  return api::preferred_broker(brokers(), as_bytes(key))->node_id;
}

KafkaError Placement::check_epoch(api::PartitionRef at, std::int32_t client_epoch) const {
  if (client_epoch < 0 || client_epoch == epoch().value) return KafkaError::none;
  if (client_epoch > epoch().value) return KafkaError::unknown_leader_epoch;
  // An older epoch is no harm where this broker still leads for that client.
  const bool leads = known() && leader(at) == engine_.node_id();
  return leads ? KafkaError::none : KafkaError::fenced_leader_epoch;
}

}  // namespace weir::broker
