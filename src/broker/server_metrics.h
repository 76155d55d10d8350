// What the connections of a broker count. One object per Server; the registry outlives it.
// Tests: server_test.cc.
#pragma once

#include <map>
#include <string>

#include "base/metrics.h"
#include "broker/handler_table.h"
#include "broker/request_context.h"

namespace weir::broker {

/// The admin pages derive the number of busy requests from this gauge.
Gauge& requests_in_flight_of(Metrics& registry);

class ServerMetrics {
 public:
  ServerMetrics(Metrics& registry, const HandlerTable& table);

  const ApiMetrics& of(std::int16_t key) const { return apis_.at(key); }

  Gauge& connections;
  Counter& accepted;
  /// Counts connections that were turned away by a limit.
  Counter& rejected;
  /// Counts connections that were closed for bad input, a time-out or a stall.
  Counter& closed_for_cause;
  Counter& bytes_in;
  Counter& bytes_out;
  Gauge& requests_in_flight;
  Gauge& backlog_bytes;
  Gauge& waiting_for_memory;
  Counter& zone_hints_present;
  Counter& zone_hints_absent;

 private:
  std::map<std::int16_t, ApiMetrics> apis_;
};

}  // namespace weir::broker
