#include "broker/broker.h"

#include "broker/memory_budget.h"

namespace weir::broker {

Broker::Broker(const BrokerParts& parts, const HandlerTable& table)
    : parts_(parts),
      table_(table),
      fetch_sessions_(static_cast<std::size_t>(config::broker_integer(
                          config_sources(), "max.incremental.fetch.session.cache.slots")),
                      parts.memory.fetch_session_bytes()),
      client_metrics_(parts_.metrics),
      zone_traffic_(parts_.zone, parts_.metrics, parts_.log) {}

}  // namespace weir::broker
