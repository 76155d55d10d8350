// HandlerTable: which APIs a broker serves, and how their requests may overlap.
//
// There is one row per API key, and ApiVersions advertises no others.
// Tests: handlers/api_versions_test.cc.
#pragma once

#include <cstdint>
#include <span>

#include "base/bytes.h"
#include "broker/reply.h"
#include "broker/request_context.h"
#include "broker/request_line.h"
#include "rt/task.h"

namespace weir::broker {

class Broker;

/// Serves one request: runs on the connection's lane, ends there. `body` follows the header.
using HandlerFn = rt::Task<Reply> (*)(Broker& broker, RequestContext& context, SharedBytes body);

struct HandlerRow {
  std::int16_t key = 0;
  Order order = Order::reads;
  HandlerFn handle = nullptr;
  /// The API is advertised only while the cluster has transactions (features.h).
  bool needs_transactions = false;
};

struct HandlerTable {
  /// The rows are sorted by key, and every key is in wire::api_table().
  std::span<const HandlerRow> rows;
  /// Answers an ApiVersions request whose version we do not serve (KIP-511).
  Reply (*refuse_api_versions)(const HandlerTable& table, const RequestContext& context) = nullptr;

  const HandlerRow* find(std::int16_t key) const {
    for (const HandlerRow& row : rows)
      if (row.key == key) return &row;
    return nullptr;
  }
};

}  // namespace weir::broker
