// PeerPort: the listener, the key and the mesh with which this process reaches other brokers.
//
// It outlives the engine, which starts and stops the mesh and may hold bytes of the pool.
// Tests: end to end only, in tests/e2e.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "api/catalog.h"
#include "app/peer_address.h"
#include "app/storage.h"
#include "peers/link_mesh.h"
#include "peers/tls_guard.h"

namespace weir::app {

class PeerPort {
 public:
  struct Parts {
    rt::Loop& loop;
    rt::Network& network;
    Logger& logger;
    Metrics& metrics;
  };
  /// `memory_bytes` is that of the whole broker.
  PeerPort(Parts parts, PeerOptions options, std::size_t memory_bytes);

  /// Binds the address of --peer, if one is given, so that a wrong one fails before the store is
  /// touched.
  Result<void> bind();
  /// Makes the mesh and appends its endpoint to `endpoints`, unless this broker has no links. The
  /// storage has started, and `for_clients` are the bound listeners.
  rt::Task<Result<void>> open(Storage& storage, std::vector<ReadyListener> for_clients,
                              std::vector<api::BrokerEndpoint>& endpoints);

  /// Returns null without links.
  peers::Mesh* mesh() { return mesh_ ? &*mesh_ : nullptr; }
  MemoryPool& pool() { return pool_; }

 private:
  Result<void> listen(const rt::Endpoint& at);

  Parts parts_;
  PeerOptions options_;
  MemoryPool pool_;
  std::unique_ptr<rt::Listener> listener_;
  std::optional<peers::TlsGuard> guard_;
  std::optional<peers::LinkMesh> mesh_;
};

}  // namespace weir::app
