// LinkedCluster: steered brokers that call each other, with the options of a store that charges.
#pragma once

#include "engine/testing/steered_cluster.h"

namespace weir::engine::testing {

class LinkedCluster : public SteeredCluster {
 protected:
  static Options paid_options(const std::string& host, const std::string& zone) {
    Options options = quick_options(host);
    options.zone = zone;
    options.beat.on = true;
    options.flush_interval_min = 150ms;
    options.flush_interval_max = 500ms;
    options.flights_max = 64;
    options.session_timeout = 300s;
    options.poll_idle = 1min;
    options.tail_check = 2min;
    options.snapshot_entries = 1'000;
    options.maintenance.enabled = false;
    return options;
  }
  SteeredBroker& linked(Options options) { return steered(testing::linked(std::move(options))); }

  static std::uint64_t count(SteeredBroker& broker, std::string_view metric) {
    return broker.engine.metrics().counter(metric, "").value();
  }
  /// Sends a message that `from` would not send by itself.
  Result<SharedBytes> call(SteeredBroker& from, SteeredBroker& to, peers::Kind kind,
                           BytesChain message) {
    return get(node(from.host), from.engine.mesh()->call(to.incarnation(), kind, std::move(message),
                                                         soon(from.host)));
  }
};

}  // namespace weir::engine::testing
