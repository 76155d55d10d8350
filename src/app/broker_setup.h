// What a broker's options come to on this machine, and whether they can hold there.
//
// Tests: end to end only, in tests/e2e.
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "api/catalog.h"
#include "app/options.h"
#include "broker/broker.h"
#include "broker/config/sources.h"

namespace weir::app {

/// Checks the options against this machine, and warns of any that is not used as given. Errors:
/// invalid_argument, with what to do.
Result<void> check_setup(const BrokerOptions& options, Logger& logger);

std::string host_name();
/// Returns the bytes of `--memory`, or its default.
std::uint64_t memory_of(const BrokerOptions& options);
broker::config::StaticValues kafka_values(const BrokerOptions& options);

/// What clients are told: the advertised address where there is one, with the bound port where it
/// says 0. An address that means every interface is no address for a client, and one that all
/// machines share ("localhost") would let the brokers of two machines displace each other.
api::BrokerEndpoint endpoint_of(const BrokerOptions& options, const ListenOption& listen,
                                const rt::Endpoint& bound);

/// Lists the addresses that clients are told, with commas between them.
std::string client_addresses(const std::vector<api::BrokerEndpoint>& endpoints);

/// Returns who may read the admin pages, and by which names. It has no judge yet.
admin::Door admin_door(const BrokerOptions& options);

/// Writes `ready_line` to standard output.
void print_ready_line(const BrokerOptions& options, const std::vector<ReadyListener>& listeners,
                      const std::optional<rt::Endpoint>& admin);

/// Adds the zones of the options, which must outlive the parts.
broker::BrokerParts with_zones(broker::BrokerParts parts, const BrokerOptions& options);
/// Warns if only some of the brokers have a zone, which is seldom meant.
void warn_of_missing_zones(const BrokerOptions& options, std::span<const api::BrokerInfo> brokers,
                           Logger& logger);

}  // namespace weir::app
