// Which of its endpoints a broker registers, and whose addresses clash with them.
//
// Tested in linked_members_test.cc.
#pragma once

#include <string>
#include <vector>

#include "api/catalog.h"
#include "engine/options.h"

namespace weir::engine {

/// Whether `other` has the node id or an address for clients that `options` ask for, so that the
/// later of the two registrations supersedes the earlier one.
bool takes_our_place(const api::BrokerInfo& other, const Options& options);

/// Says why the peer endpoint of `options` cannot be registered beside `brokers`. It is empty if it
/// can, or if there is none.
std::string peer_endpoint_trouble(const Options& options,
                                  const std::vector<api::BrokerInfo>& brokers);

}  // namespace weir::engine
