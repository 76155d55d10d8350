// ServerOptions: the limits of a Server, under Kafka's names.
// Tests: small_parts_test.cc.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "base/result.h"
#include "base/time.h"
#include "broker/config/sources.h"
#include "broker/limits.h"
#include "rt/stream.h"

namespace weir::broker {

struct ServerOptions {
  std::size_t frame_bytes_max = kFrameBytesMaxDefault;  // socket.request.max.bytes
  Duration idle_max = 600s;                             // connections.max.idle.ms
  std::size_t connections_max = 2147483647;             // max.connections
  std::size_t connections_per_ip_max = 2147483647;      // max.connections.per.ip
  /// `max.connections.per.ip.overrides` gives single addresses a limit of their own.
  std::map<std::string, std::size_t> per_ip_overrides;
  /// `max.connection.creation.rate` limits how fast connections are accepted.
  std::size_t connections_per_second_max = 2147483647;
  /// The process has descriptors and memory for this many connections, and closes further ones.
  std::size_t capacity = 2147483647;
};

/// Reads the options given at the start. Errors: invalid_argument, naming the key.
Result<ServerOptions> server_options(const config::StaticValues& given);

/// Applies the limits on connections that were set at run time, for the cluster or for this broker.
/// A stored value that is invalid, or would lock out every client, counts as unset.
ServerOptions with_dynamic_limits(ServerOptions options, const config::Sources& sources);

}  // namespace weir::broker
