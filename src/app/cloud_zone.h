// `--zone auto`: the zone of this machine, as its cloud's metadata service tells it.
//
// AWS, Google Cloud and Azure serve at the same address, and each refuses the questions of the
// others, so they are tried in turn. Zones are spelled as in the Kubernetes label
// `topology.kubernetes.io/zone`, which is where clients usually get theirs.
#pragma once

#include <string>
#include <string_view>

#include "app/options.h"
#include "base/log.h"
#include "base/result.h"
#include "http/client.h"
#include "rt/asio/loop.h"

namespace weir::app {

struct CloudZone {
  std::string_view cloud;
  std::string zone;
};

/// Says what is wrong with the name of a zone, continuing a sentence about it; empty if nothing is.
std::string zone_name_problem(std::string_view name);

/// Asks each question once. Errors: unavailable, with what each cloud's question met.
rt::Task<Result<CloudZone>> ask_for_zone(http::Client& client, std::string service_url);

/// Sets `options.zone` if it is to be asked for, and logs it. A broker that went on without its
/// zone would cost money unnoticed, so a failure must end the start.
Result<void> settle_zone(rt::asio::AsioLoop& loop, BrokerOptions& options, Logger& logger);

}  // namespace weir::app
