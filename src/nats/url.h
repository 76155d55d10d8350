// Where the servers are: `nats://host:4222`, `tls://user:password@host`, `nats://token@a,b:4223`.
//
// Tests: credentials_test.cc.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "base/secret.h"
#include "rt/stream.h"

namespace weir::nats {

struct ServerUrl {
  rt::Endpoint endpoint;
  /// `tls://` refuses to go on without TLS. `nats://` uses TLS if the server demands it.
  bool tls = false;
  std::string user = {};
  Secret password = {};
  Secret token = {};

  /// Returns the URL without user, password and token.
  std::string text() const;
};

/// Parses URLs between commas, without path or query. The port is 4222 if none is named. An item
/// without a scheme takes scheme and sign-in from the one before it, or else is `nats://`. User,
/// password and token may be percent-encoded. The error, invalid_argument, repeats no secret.
Result<std::vector<ServerUrl>> parse_urls(std::string_view text);

}  // namespace weir::nats
