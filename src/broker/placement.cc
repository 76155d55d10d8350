#include "broker/placement.h"

#include <algorithm>

#include "api/peer_endpoint.h"
#include "api/preferred_broker.h"
#include "base/ensure.h"

namespace weir::broker {

namespace {

constexpr std::int16_t kListedMax = 16;

}  // namespace

std::size_t replicas_listed(std::int16_t factor) {
  return static_cast<std::size_t>(std::clamp<std::int16_t>(factor, 1, kListedMax));
}

bool has_broker_in(std::span<const api::BrokerInfo> brokers, std::string_view zone) {
  return std::ranges::any_of(brokers, [&](const auto& broker) { return broker.zone == zone; });
}

Placement::Placement(const api::Engine& engine, std::string_view listener, const ClientZone& zone)
    : engine_(engine), listener_(listener), zone_(zone.name) {}

const api::BrokerInfo* Placement::shared_self() const {
  const api::BrokerInfo* first = nullptr;
  for (const api::BrokerInfo& broker : brokers()) {
    if (broker.node_id != engine_.node_id()) continue;
    if (!broker.shared_identity) return nullptr;
    if (!zone_ || broker.zone == zone_) return &broker;
    if (first == nullptr) first = &broker;
  }
  return first;
}

const std::vector<std::optional<std::string>>& Placement::zones() const {
  if (zones_) return *zones_;
  auto& zones = zones_.emplace();
  for (const api::BrokerInfo& broker : brokers())
    if (broker.zone && std::ranges::find(zones, broker.zone) == zones.end())
      zones.push_back(broker.zone);
  return zones;
}

std::int16_t Placement::replicas_for_all_zones() const {
  if (zone_ || shared() || zones().empty()) return 1;
  // The leader itself may be a broker without a zone.
  const bool all_have_one =
      std::ranges::all_of(brokers(), [](const auto& broker) { return broker.zone.has_value(); });
  return static_cast<std::int16_t>(
      std::min<std::size_t>(zones().size() + (all_have_one ? 0 : 1), kListedMax));
}

bool Placement::is_in_wrong_zone() const {
  if (!zone_ || !has_broker_in(brokers(), *zone_) || shared()) return false;
  const auto self = std::ranges::find(brokers(), engine_.node_id(), &api::BrokerInfo::node_id);
  return self == brokers().end() || self->zone != zone_;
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
  if (const api::BrokerInfo* self = shared_self(); self != nullptr && self->node_id == node)
    return visible(*self);
  for (const api::BrokerInfo& broker : brokers())
    if (broker.node_id == node) return visible(broker);
  return std::nullopt;
}

NodeId Placement::leader(api::PartitionRef at) const {
  ENSURE(known());
  if (shared_self()) return engine_.node_id();
  return api::leader_of(brokers(), at, zone_).node_id;
}

std::vector<std::int32_t> Placement::replicas(api::PartitionRef at, NodeId leader,
                                              std::int16_t factor) const {
  const auto count = replicas_listed(factor);
  std::vector<std::int32_t> out = {leader.value};
  if (shared_self()) {
    out.resize(count, leader.value);
    return out;
  }
  const auto first = std::ranges::find(brokers(), leader, &api::BrokerInfo::node_id);
  if (!zone_) {
    for (const std::optional<std::string>& zone : zones())
      if (out.size() < count && zone != first->zone)
        out.push_back(api::leader_of(brokers(), at, zone).node_id.value);
  }
  const auto start = static_cast<std::size_t>(first - brokers().begin());
  for (std::size_t step = 1; out.size() < count; ++step) {
    const std::int32_t node = brokers()[(start + step) % brokers().size()].node_id.value;
    if (step >= brokers().size() || std::ranges::find(out, node) == out.end()) out.push_back(node);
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
