// Identity: who a client has proved to be, and for how long that holds.
#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <string>

#include "base/time.h"
#include "broker/request_context.h"

namespace weir::broker {

/// The engine's loop withdraws a grant when its credential is deleted, and the lanes look at it.
struct Grant {
  std::atomic<bool> withdrawn = false;
};

struct Identity {
  std::string principal;
  IdentityProof proof = IdentityProof::none;
  /// All sessions of one credential share this, and they end on different threads. It is null if
  /// the proof does not rest on a record of the cluster.
  std::shared_ptr<const Grant> grant;
  std::optional<WallMillis> expires;

  bool is_withdrawn() const { return grant && grant->withdrawn; }
};

}  // namespace weir::broker
