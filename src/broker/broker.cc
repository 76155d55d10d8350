#include "broker/broker.h"

#include "broker/memory_budget.h"
#include "wire/api_table.h"

namespace weir::broker {

Broker::Broker(const BrokerParts& parts, const HandlerTable& table)
    : parts_(parts),
      table_(table),
      fetch_sessions_(static_cast<std::size_t>(config::broker_integer(
                          config_sources(), "max.incremental.fetch.session.cache.slots")),
                      parts.memory.fetch_session_bytes()),
      client_metrics_(parts_.metrics),
      zone_traffic_(parts_.zone, parts_.metrics, parts_.log) {}

void Broker::log_refusal(const RequestContext& context, std::string_view why) {
  if (!refusal_lines_.take(loop().now())) return;
  log().warn("request_refused", {{"api", wire::find_api(context.api_key)->name},
                                 {"peer", context.connection.peer.host},
                                 {"why", why}});
}

}  // namespace weir::broker
