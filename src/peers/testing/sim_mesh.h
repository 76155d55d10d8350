// SimMesh: the mesh of one simulated process, with its listener, pool and key.
#pragma once

#include <memory>
#include <string>

#include "peers/link_mesh.h"
#include "peers/testing/plain_guard.h"
#include "rt/sim/node.h"

namespace weir::peers::testing {

/// It is made with SimNode::make, or is a member of what is, and outlives the engine and every
/// message. Each process has a key of its own, so a restarted one is not taken for the last.
class SimMesh {
 public:
  static constexpr std::uint16_t kPort = 9094;

  SimMesh(rt::sim::SimNode& node, Logger& logger, Metrics& metrics,
          std::size_t pool_bytes = std::size_t{64} << 20)
      : pool_("peers", pool_bytes),
        guard_(std::to_string(node.random().below(UINT64_MAX))),
        listener_(node.network().listen(node.loop(), {node.host(), kPort}).value()),
        mesh_({.loop = node.loop(),
               .network = node.network(),
               .listener = *listener_,
               .logger = logger,
               .metrics = metrics,
               .pool = pool_,
               .guard = guard_}) {}

  LinkMesh& mesh() { return mesh_; }
  MemoryPool& pool() { return pool_; }
  /// api::peer_endpoint(address().at, address().key) is what the broker registers last.
  Address address() const { return {listener_->local(), guard_.key()}; }

 private:
  MemoryPool pool_;
  PlainGuard guard_;
  std::unique_ptr<rt::Listener> listener_;
  LinkMesh mesh_;
};

}  // namespace weir::peers::testing
