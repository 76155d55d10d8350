#include "api/preferred_broker.h"

#include <algorithm>
#include <cstdint>

#include "base/ensure.h"
#include "base/hash.h"

namespace weir::api {
namespace {

/// A broker that is no candidate has no weight, which is less than any number.
using Weight = std::optional<std::uint64_t>;

/// Among brokers of equal weight the first wins.
template <class Weigh>
const BrokerInfo* heaviest(std::span<const BrokerInfo> brokers, Weigh weigh) {
  const BrokerInfo* best = nullptr;
  Weight best_weight;
  for (const BrokerInfo& broker : brokers) {
    const Weight weight = weigh(broker);
    if (weight <= best_weight) continue;
    best = &broker;
    best_weight = weight;
  }
  return best;
}

std::array<std::byte, 4> little_endian(std::int32_t value) {
  std::array<std::byte, 4> out;
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = static_cast<std::byte>(static_cast<std::uint32_t>(value) >> (8 * i));
  return out;
}

}  // namespace

const BrokerInfo* preferred_broker(std::span<const BrokerInfo> brokers, Bytes key) {
  return heaviest(brokers, [&](const BrokerInfo& broker) {
    return rendezvous_weight(key, broker.incarnation.view());
  });
}

bool is_preferred(std::span<const BrokerInfo> brokers, Incarnation self, Bytes key) {
  const BrokerInfo* best = preferred_broker(brokers, key);
  return best != nullptr && best->incarnation == self;
}

bool would_be_preferred(std::span<const BrokerInfo> brokers, Incarnation self, Bytes key) {
  const BrokerInfo* best = preferred_broker(brokers, key);
  return best == nullptr ||
         rendezvous_weight(key, self.view()) >= rendezvous_weight(key, best->incarnation.view());
}

std::array<std::byte, 20> partition_key(PartitionRef at) {
  std::array<std::byte, 20> key;
  const auto copied = std::ranges::copy(at.topic.view(), key.begin());
  std::ranges::copy(little_endian(at.partition.value), copied.out);
  return key;
}

const BrokerInfo& leader_of(std::span<const BrokerInfo> brokers, PartitionRef at,
                            const std::optional<std::string>& zone) {
  const auto key = partition_key(at);
  const bool zone_has_brokers =
      zone && std::ranges::find(brokers, zone, &BrokerInfo::zone) != brokers.end();
  const BrokerInfo* leader = heaviest(brokers, [&](const BrokerInfo& broker) -> Weight {
    if (zone_has_brokers && broker.zone != zone) return std::nullopt;
    return rendezvous_weight(key, little_endian(broker.node_id.value));
  });
  ENSURE(leader != nullptr);
  return *leader;
}

}  // namespace weir::api
