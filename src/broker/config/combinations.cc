#include "broker/config/combinations.h"

#include <algorithm>
#include <functional>
#include <span>

#include "base/ensure.h"

namespace weir::broker::config {
namespace {

/// `low` may not be above `high`.
struct Order {
  std::string_view low;
  std::string_view high;
};
constexpr Order kTopicOrders[] = {{"min.compaction.lag.ms", "max.compaction.lag.ms"}};
constexpr Order kBrokerOrders[] = {
    {"log.cleaner.min.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"},
    {"group.consumer.assignment.interval.ms", "group.consumer.max.assignment.interval.ms"},
    {"group.share.assignment.interval.ms", "group.share.max.assignment.interval.ms"},
    {"group.streams.assignment.interval.ms", "group.streams.max.assignment.interval.ms"},
};

/// The configs of one resource as they will be after the edits.
struct Edited {
  const Edits& edits;
  Defs defs;
  /// The layer that is edited.
  Source own;
  std::function<std::vector<Layer>(const ConfigDef&)> layers;

  auto find(std::string_view name) const {
    return std::ranges::find(edits, name, &Edits::value_type::first);
  }
  bool touches(std::string_view name) const { return find(name) != edits.end(); }
  std::string value(std::string_view name) const {
    const auto edit = find(name);
    if (edit != edits.end() && edit->second) return *edit->second;
    const ConfigDef* def = find_def(defs, name);
    ENSURE(def != nullptr);
    std::vector<Layer> left = layers(*def);
    if (edit != edits.end())
      std::erase_if(left, [&](const Layer& layer) { return layer.source == own; });
    return first_usable(*def, std::move(left)).value_or("");
  }
};

std::string order_problem(const Edited& edited, std::span<const Order> orders) {
  const auto shown = [&](std::string_view name) {
    return std::string(name) + "=" + edited.value(name);
  };
  for (const auto& [low, high] : orders)
    if ((edited.touches(low) || edited.touches(high)) &&
        parse_integer(edited.value(low)) > parse_integer(edited.value(high)))
      return shown(low) + " must not be above " + shown(high) + ".";
  return {};
}

}  // namespace

std::string topic_edits_problem(const Sources& sources, const api::ConfigMap& configs,
                                const Edits& edits) {
  const Edited edited{edits, topic_defs(), Source::topic,
                      [&](const ConfigDef& def) { return topic_layers(sources, configs, def); }};
  return order_problem(edited, kTopicOrders);
}

std::string broker_edits_problem(const Sources& sources, const Edits& edits) {
  const Edited edited{
      edits, broker_defs(),
      sources.node == NodeId(-1) ? Source::dynamic_default_broker : Source::dynamic_broker,
      [&](const ConfigDef& def) { return broker_layers(sources, def); }};
  constexpr std::string_view kPerIp = "max.connections.per.ip";
  constexpr std::string_view kOverrides = "max.connections.per.ip.overrides";
  if ((edited.touches(kPerIp) || edited.touches(kOverrides)) && edited.value(kPerIp) == "0" &&
      split_list(edited.value(kOverrides)).empty())
    return "max.connections.per.ip=0 would lock every client out; name the addresses that may "
           "connect in max.connections.per.ip.overrides.";
  return order_problem(edited, kBrokerOrders);
}

}  // namespace weir::broker::config
