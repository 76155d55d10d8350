#include "engine/log/roster.h"

#include <algorithm>
#include <tuple>

#include "api/peer_endpoint.h"

namespace weir::engine {

namespace {
constexpr Duration kRefreshWait = 1s;
}  // namespace

Hash128 Roster::cluster_tag() const {
  return state::cluster_tag_of(follower_.state().cluster_id());
}

std::optional<peers::Address> Roster::address_of(Incarnation broker) const {
  const state::BrokerState* known = follower_.state().broker(broker);
  const api::BrokerEndpoint* at = known ? api::peer_endpoint_of(known->info) : nullptr;
  if (!at) return std::nullopt;
  const state::BrokerState* ours = follower_.state().broker(self());
  return peers::Address{
      {at->host, at->port},
      at->protocol.substr(api::kPeerProtocol.size()),
      ours && ours->info.zone && known->info.zone && ours->info.zone != known->info.zone};
}

rt::Task<void> Roster::refresh() {
  std::ignore = co_await follower_.barrier_at_store(loop_.now() + kRefreshWait);
}

std::vector<const api::BrokerInfo*> Roster::linked() const {
  const state::State& state = follower_.state();
  const Incarnation own = self();
  const state::BrokerState* ours = state.broker(own);
  if (!mesh_ || !ours || !api::peer_endpoint_of(ours->info)) return {};
  std::vector<const state::BrokerState*> found;
  for (const api::BrokerInfo& broker : state.brokers()) {
    if (!api::peer_endpoint_of(broker)) continue;
    if (broker.incarnation == own || mesh_->reachable(broker.incarnation))
      found.push_back(state.broker(broker.incarnation));
  }
  std::ranges::stable_sort(found, {}, &state::BrokerState::registered);
  std::vector<const api::BrokerInfo*> infos;
  infos.reserve(found.size());
  for (const state::BrokerState* broker : found) infos.push_back(&broker->info);
  return infos;
}

std::vector<const api::BrokerInfo*> Roster::neighbours() const {
  std::vector<const api::BrokerInfo*> brokers = linked();
  if (brokers.empty()) return {};
  const std::optional<std::string>& zone = follower_.state().broker(self())->info.zone;
  std::erase_if(brokers,
                [&](const api::BrokerInfo* other) { return !zone || other->zone != zone; });
  return brokers;
}

}  // namespace weir::engine
