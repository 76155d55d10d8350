#include "cli/broker_commands.h"

#include <boost/json/object.hpp>

#include "cli/json_line.h"
#include "cli/limits.h"
#include "cli/table.h"
#include "client/admin_client.h"

namespace weir::cli {
namespace {

using PeerAddresses = std::map<NodeId, std::string>;

/// Tells what keeps the brokers from committing through one of them.
rt::Task<void> note_what_is_missing(Session& session, const PeerAddresses& peers) {
  for (const auto& [broker, address] : peers)
    if (address.empty())
      session.note("broker " + std::to_string(broker.value) +
                   " has no peer address, so it commits by itself, which slows all brokers down; "
                   "see its version, its --peer and its log");
  client::AdminClient admin(session.cluster);
  const auto features =
      co_await admin.describe_features(std::nullopt, session.cluster.loop().now() + kExtrasWaitMax);
  if (!features) co_return;
  for (const client::Feature& feature : *features)
    if (feature.name == "weir.version" && feature.level < 2)
      session.note(
          "at feature level 1 each broker commits by itself; once all are upgraded, "
          "`weir feature raise 2` lets them share a sequencer");
}

}  // namespace

rt::Task<ExitStatus> list_brokers(Session& session) {
  client::AdminClient admin(session.cluster);
  auto cluster = co_await admin.describe_cluster(session.deadline());
  if (!cluster) co_return session.fail(cluster.error());
  // Whoever may not see configs, or asks an older broker, still gets the rest.
  const PeerAddresses peers = (co_await admin.describe_peer_addresses(
                                   cluster->brokers, session.cluster.loop().now() + kExtrasWaitMax))
                                  .value_or(PeerAddresses());
  Table table = peers.empty() ? Table({"BROKER", "ADDRESS", "ZONE", "CONTROLLER"})
                              : Table({"BROKER", "ADDRESS", "ZONE", "CONTROLLER", "PEER"});
  for (const client::BrokerMetadata& broker : cluster->brokers) {
    const bool controller = broker.id == cluster->controller;
    const std::string peer = peers.contains(broker.id) ? peers.at(broker.id) : "";
    std::vector<std::string> row{std::to_string(broker.id.value), broker.at.text(),
                                 broker.rack.value_or("-"), controller ? "yes" : ""};
    if (!peers.empty()) row.push_back(peer.empty() ? "-" : peer);
    table.add(std::move(row));
    if (!session.json()) continue;
    boost::json::object object{
        {"broker", broker.id.value}, {"host", json_text(broker.at.host)},
        {"port", broker.at.port},    {"zone", nullptr},
        {"controller", controller},  {"cluster_id", json_text(cluster->cluster_id)}};
    if (broker.rack) object["zone"] = json_text(*broker.rack);
    if (!peers.empty()) object["peer"] = nullptr;
    if (!peer.empty()) object["peer"] = json_text(peer);
    (void)print_json(session, object);
  }
  if (!session.json()) (void)session.console.out(table.text());
  if (peers.size() > 1) co_await note_what_is_missing(session, peers);
  co_return ExitStatus::success;
}

}  // namespace weir::cli
