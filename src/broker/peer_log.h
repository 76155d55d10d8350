// PeerLog: log lines that a misbehaving peer causes, at a bounded rate.
//
// Each lane has its own allowance. The next line reports how many were dropped.
// Tests: server_test.cc.
#pragma once

#include <string_view>

#include "base/log.h"
#include "base/time.h"
#include "broker/limits.h"
#include "broker/line_allowance.h"
#include "rt/stream.h"

namespace weir::broker {

class PeerLog {
 public:
  explicit PeerLog(Logger& log) : log_(log) {}

  /// Logs why the broker closed a connection.
  void closed(MonoTime now, const rt::Endpoint& peer, std::string_view listener,
              std::string_view why) {
    const std::optional<std::uint64_t> left_out = lines_.take(now);
    if (!left_out) return;
    log_.info("connection_closed", {{"peer", peer.text()},
                                    {"listener", listener},
                                    {"reason", why},
                                    {"more_not_logged", *left_out}});
  }

 private:
  Logger& log_;
  LineAllowance lines_{{.burst = kPeerLogBurst, .refill = kPeerLogRefill}};
};

}  // namespace weir::broker
