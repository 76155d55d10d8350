// Which live broker acts first for a key: a group, a job of maintenance or a partition.
//
// Every broker computes the answer by itself, by rendezvous hashing, so a broker that comes or goes
// moves only its own keys. Brokers of different releases share a cluster and must agree, so the
// results may never change. A preference only saves work: it is safe for another broker to act too.
#pragma once

#include <array>
#include <cstddef>
#include <optional>
#include <span>
#include <string>

#include "api/catalog.h"
#include "base/bytes.h"

namespace weir::api {

/// Returns the broker whose incarnation weighs most for `key`, or null if there is no broker.
const BrokerInfo* preferred_broker(std::span<const BrokerInfo> brokers, Bytes key);

/// Whether `self` is among `brokers` and is the preferred one.
bool is_preferred(std::span<const BrokerInfo> brokers, Incarnation self, Bytes key);
/// Whether `self` is the preferred broker, or would be if it were among `brokers`.
bool would_be_preferred(std::span<const BrokerInfo> brokers, Incarnation self, Bytes key);

/// The key of a partition is its topic's id, followed by its index in little-endian order.
std::array<std::byte, 20> partition_key(PartitionRef at);

/// Returns the leader of a partition for a client in `zone`: a broker of that zone if there is one.
/// Node ids are weighed instead of incarnations, so a partition stays with its id over a restart.
/// `brokers` must not be empty.
const BrokerInfo& leader_of(std::span<const BrokerInfo> brokers, PartitionRef at,
                            const std::optional<std::string>& zone);

}  // namespace weir::api
