// Placement: who leads what, as one client sees it.
//
// Every broker serves every partition. A leader is only a hint that keeps a client's traffic in its
// zone (api/preferred_broker.h). A Placement is a view on the engine's loop and must not be kept
// across a suspension.
// Tests: handlers/metadata_test.cc, handlers/zones_test.cc.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/engine.h"
#include "broker/error_map.h"
#include "broker/zones/hint.h"

namespace weir::broker {

/// A broker with the address that clients of one listener are told.
struct VisibleBroker {
  NodeId id;
  std::string host;
  std::uint16_t port = 0;
  std::optional<std::string> rack;
};

/// The length of a list of replicas. It is bounded because each partition of an answer has two.
std::size_t replicas_listed(std::int16_t factor);

bool has_broker_in(std::span<const api::BrokerInfo> brokers, std::string_view zone);

class Placement {
 public:
  /// `listener` is that of the client's connection.
  Placement(const api::Engine& engine, std::string_view listener, const ClientZone& zone);

  /// Whether any broker is registered; until then no leader or coordinator can be named.
  bool known() const { return !brokers().empty(); }
  /// Whether all brokers appear as one, behind one address.
  bool shared() const { return shared_self() != nullptr; }
  /// Lists the brokers by node id, or only one if all share an identity.
  std::vector<VisibleBroker> visible() const;
  std::optional<VisibleBroker> find(NodeId node) const;

  NodeId leader(api::PartitionRef at) const;
  LeaderEpoch epoch() const { return engine_.catalog().placement_epoch(); }
  /// Lists the replicas, the leader first. Nodes repeat if there are too few live brokers, so that
  /// tools report the replication factor that was asked for. For a client without a zone, the
  /// leaders of the other zones come next, since its rack may name one of them.
  std::vector<std::int32_t> replicas(api::PartitionRef at, NodeId leader,
                                     std::int16_t factor) const;
  /// Returns how many replicas it takes to list the leaders of all zones.
  std::int16_t replicas_for_all_zones() const;
  /// Whether the client's zone has brokers, and this is none of them.
  bool is_in_wrong_zone() const;
  /// Returns the coordinator of a group or transactional id; all brokers name the same one.
  NodeId coordinator(std::string_view key) const;

  /// Checks the leader epoch that a client knows. Returns none, fenced_leader_epoch or
  /// unknown_leader_epoch; the last may be sent only after a barrier.
  KafkaError check_epoch(api::PartitionRef at, std::int32_t client_epoch) const;

 private:
  const std::vector<api::BrokerInfo>& brokers() const { return engine_.catalog().brokers(); }
  VisibleBroker visible(const api::BrokerInfo& broker) const;
  /// If all brokers appear as one, returns the entry that stands for them, and otherwise null. It
  /// is one of the client's zone if possible, because each zone may have its own load balancer.
  const api::BrokerInfo* shared_self() const;
  /// Lists the zones of the brokers, each once.
  const std::vector<std::optional<std::string>>& zones() const;

  const api::Engine& engine_;
  std::string_view listener_;
  const std::optional<std::string>& zone_;
  /// It is filled when first needed.
  mutable std::optional<std::vector<std::optional<std::string>>> zones_;
};

}  // namespace weir::broker
