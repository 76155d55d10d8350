#include "admin/pages.h"

#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>
#include <variant>

namespace weir::admin {
namespace {

namespace json = boost::json;

json::string text(std::string_view value) { return json::string(value.data(), value.size()); }

json::object section_json(const api::Status& section);

struct ValueJson {
  json::value operator()(std::monostate) const { return nullptr; }
  json::value operator()(bool flag) const { return flag; }
  json::value operator()(std::uint64_t number) const { return number; }
  json::value operator()(const std::string& words) const { return text(words); }
  json::value operator()(const api::Status& section) const { return section_json(section); }
  json::value operator()(const std::vector<api::Status>& table) const {
    json::array rows;
    for (const api::Status& row : table) rows.push_back(section_json(row));
    return rows;
  }
};

json::object section_json(const api::Status& section) {
  json::object out;
  for (const auto& [name, value] : section) out[name] = std::visit(ValueJson(), value);
  return out;
}

json::object broker_json(const api::BrokerInfo& broker) {
  json::array endpoints;
  for (const api::BrokerEndpoint& endpoint : broker.endpoints)
    endpoints.push_back(json::object{{"listener", text(endpoint.listener)},
                                     {"protocol", text(endpoint.protocol)},
                                     {"host", text(endpoint.host)},
                                     {"port", endpoint.port}});
  json::object out{{"node_id", broker.node_id.value},
                   {"incarnation", text(broker.incarnation.hex())},
                   {"version", text(broker.software_version)},
                   {"last_sign", broker.last_sign.value},
                   {"endpoints", std::move(endpoints)}};
  if (broker.zone) out["zone"] = text(*broker.zone);
  return out;
}

}  // namespace

std::string state_page(const api::Status& status, const CatalogSummary& catalog,
                       const std::vector<const MemoryPool*>& pools) {
  json::object page;
  page["cluster_id"] = text(catalog.cluster_id);
  for (const auto& [name, value] : status) page[name] = std::visit(ValueJson(), value);
  page["topics"] = catalog.topics;
  page["placement_epoch"] = catalog.placement_epoch.value;
  json::array brokers;
  for (const api::BrokerInfo& broker : catalog.brokers) brokers.push_back(broker_json(broker));
  page["brokers"] = std::move(brokers);
  json::array memory;
  for (const MemoryPool* pool : pools)
    memory.push_back(json::object{{"pool", text(pool->name())},
                                  {"used_bytes", pool->used()},
                                  {"limit_bytes", pool->bytes_max()}});
  page["memory"] = std::move(memory);
  return json::serialize(page) + "\n";
}

std::string decisions_page(const std::vector<const DecisionRing*>& rings, std::size_t count_max) {
  json::array all;
  for (const DecisionRing* ring : rings) {
    json::array decisions;
    for (const Decision& decision : ring->last(count_max))
      decisions.push_back(json::object{{"at_ns", decision.at.time_since_epoch().count()},
                                       {"kind", text(to_string(decision.kind))},
                                       {"a", decision.a},
                                       {"b", decision.b},
                                       {"c", decision.c},
                                       {"label", text(decision.label)}});
    all.push_back(json::object{{"ring", text(ring->name())},
                               {"recorded", ring->recorded()},
                               {"decisions", std::move(decisions)}});
  }
  return json::serialize(all) + "\n";
}

}  // namespace weir::admin
