// Where a broker listens for other brokers, and which address it gives them.
//
// Without --peer, the port is no more public than those for clients are.
// Tested in peer_address_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "app/options.h"

namespace weir::app {

enum class LogPlace : std::uint8_t { memory, directory, bucket };

struct Whereabouts {
  LogPlace log = LogPlace::memory;
  /// These are the bound addresses of the listeners for clients.
  std::vector<std::string> client_hosts = {};
  /// This machine has this address on its connections to the bucket. It is empty if unknown.
  std::string toward_bucket = {};
  std::string host_name = {};
};

/// Returns the host to bind if --peer is not given, or nothing where no other broker can exist.
std::optional<std::string> default_peer_host(const Whereabouts& where);

/// Returns the address that other brokers are told for the listener at `bound`.
rt::Endpoint advertised_peer_address(const PeerOptions& options, const rt::Endpoint& bound,
                                     const Whereabouts& where);

}  // namespace weir::app
