// From a fetch request to partitions that can be read: sessions in, names and ids resolved, epochs
// checked. Tests: fetch_test.cc, zones_test.cc.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/broker.h"
#include "broker/fetch_session.h"
#include "broker/placement.h"
#include "rt/task.h"
#include "wire/fetch.h"

namespace weir::broker::handlers {

/// The client is told to read a partition from another broker.
struct Redirect {
  NodeId to;
  api::PartitionInfo info;
};

struct ResolvedAsk {
  FetchAsk ask;
  api::PartitionRef at;
  KafkaError error = KafkaError::none;
  std::optional<Redirect> redirect = {};

  bool is_read() const { return error == KafkaError::none && !redirect; }
};

FetchSessionRequest session_request(const wire::FetchRequest& request, std::int16_t version);

/// Keeps the order of `asks`. Runs at most one barrier, and only if something would be refused.
rt::Task<std::vector<ResolvedAsk>> resolve_asks(Broker& broker, const RequestContext& context,
                                                const std::vector<FetchAsk>& asks);

/// Makes a consumer's rack its zone, unless the client id names one, or the rack has no broker and
/// the connection has a zone.
void take_rack(const Broker& broker, RequestContext& context, const std::string& rack);

}  // namespace weir::broker::handlers
