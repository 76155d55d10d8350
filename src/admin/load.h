// The signals that an autoscaler reads, each derived from several figures of a broker.
//
// Tests: load_test.cc.
#pragma once

#include <cstdint>
#include <span>

#include "api/status.h"
#include "base/memory_pool.h"

namespace weir::admin {

/// Counts the requests in flight without the fetches, joins and syncs that are parked. Those wait
/// for other clients, so more brokers would not end them sooner.
std::int64_t busy_requests(std::int64_t in_flight, const api::Status& status);

/// Returns the use of the fullest pool, from 0 to 100. The cache is left out, for it is meant to be
/// full.
std::int64_t memory_pressure_percent(std::span<const MemoryPool* const> pools);

}  // namespace weir::admin
