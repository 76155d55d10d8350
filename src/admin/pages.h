// The admin pages as text, from plain values: what /debug/state and /debug/decisions show.
//
// Tests: admin_server_test.cc.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/status.h"
#include "base/decision_ring.h"
#include "base/memory_pool.h"

namespace weir::admin {

/// What the state page shows of the catalog.
struct CatalogSummary {
  std::string cluster_id;
  std::size_t topics = 0;
  LeaderEpoch placement_epoch;
  std::vector<api::BrokerInfo> brokers;
};

/// Both pages are JSON with a line break at the end.
std::string state_page(const api::Status& status, const CatalogSummary& catalog,
                       const std::vector<const MemoryPool*>& pools);
std::string decisions_page(const std::vector<const DecisionRing*>& rings, std::size_t count_max);

}  // namespace weir::admin
