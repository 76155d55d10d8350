// StandIns: the brokers to which this one leads clients while it is not ready.
//
// A broker that has lost its store does not learn that it was expired, and some clients never ask
// another one for metadata. Only Metadata uses this; for all else the placement stays as it is.
// Like a Placement, it must not be kept across a suspension.
// Tests: handlers/metadata_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "broker/placement.h"

namespace weir::broker {

class StandIns {
 public:
  StandIns(const api::Engine& engine, const Placement& placement, const ClientZone& zone);

  /// If this broker stands first in `replicas`, puts the one there that all brokers will name once
  /// this one is expired.
  void take_over(api::PartitionRef at, std::vector<std::int32_t>& replicas) const;

 private:
  NodeId self_;
  std::optional<std::string> zone_;
  /// This is empty while the broker is ready.
  std::vector<api::BrokerInfo> others_;
};

}  // namespace weir::broker
