#include "broker/stand_ins.h"

#include <algorithm>

#include "api/preferred_broker.h"

namespace weir::broker {

StandIns::StandIns(const api::Engine& engine, const Placement& placement, const ClientZone& zone)
    : self_(engine.node_id()), zone_(zone.name) {
  if (placement.shared() || !engine.not_ready_reason()) return;
  for (const api::BrokerInfo& broker : engine.catalog().brokers())
    if (broker.node_id != self_) others_.push_back(broker);
}

void StandIns::take_over(api::PartitionRef at, std::vector<std::int32_t>& replicas) const {
  if (others_.empty() || replicas.front() != self_.value) return;
  const std::int32_t leader = api::leader_of(others_, at, zone_).node_id.value;
  std::ranges::replace(replicas, leader, self_.value);
  replicas.front() = leader;
}

}  // namespace weir::broker
