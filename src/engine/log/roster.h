// Roster: the other brokers as this one can call them, and who of them has which role.
//
// A role follows from the folded state and from what this broker can reach. There is no vote and no
// message about it, so views may differ; that costs requests and time, never safety.
//
// Used on the engine's loop; the parts outlive it.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "engine/log/follower.h"
#include "peers/mesh.h"

namespace weir::engine {

class Roster final : public peers::Directory {
 public:
  /// Without a mesh there are no peers, and this broker has every role.
  Roster(rt::Loop& loop, Follower& follower, peers::Mesh* mesh, std::function<Incarnation()> self)
      : loop_(loop), follower_(follower), mesh_(mesh), self_(std::move(self)) {}

  Hash128 cluster_tag() const override;
  Incarnation self() const override { return self_(); }
  std::optional<peers::Address> address_of(Incarnation broker) const override;
  rt::Task<void> refresh() override;

  /// Returns null if this broker has no links.
  peers::Mesh* mesh() const { return mesh_; }
  /// Lists the brokers that have a peer address and are reachable, this one included, in the order
  /// of their registration. The list is empty while this broker is not among them. It is valid
  /// until the next fold.
  std::vector<const api::BrokerInfo*> linked() const;
  /// Lists those of `linked` that are in this broker's zone. Without a zone it has no neighbours.
  std::vector<const api::BrokerInfo*> neighbours() const;

 private:
  rt::Loop& loop_;
  Follower& follower_;
  peers::Mesh* mesh_;
  std::function<Incarnation()> self_;
};

}  // namespace weir::engine
