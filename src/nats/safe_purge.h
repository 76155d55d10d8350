// Servers before 2.10 may replay a partial purge of a stream with replicas as a purge of all that
// the stream held then, when they restart (nats-server issue 4196, seen on 2.9.10).
//
// Tests: commitlog/nats/nats_log_test.cc.
#pragma once

#include <string>

#include "nats/client.h"
#include "nats/stream.h"

namespace weir::nats {

inline bool purges_replicas_safely(const Client& client) {
  return client.server().version >= Version{2, 10, 0};
}

/// Fails with `configuration` if a partial purge of such a stream could lose the rest of it.
inline Result<void> check_purges_safely(const Client& client, const StreamConfig& config) {
  if (config.replicas <= 1 || purges_replicas_safely(client)) return {};
  return fail(ErrorCode::configuration,
              "nats-server " + client.server().version.text() +
                  " can lose messages of a stream with replicas, such as " + config.name +
                  ", once a part of it is purged; upgrade the servers to 2.10 or later, or ask "
                  "for fewer replicas");
}

}  // namespace weir::nats
