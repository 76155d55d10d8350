// Rules for configs that are valid by themselves but contradict each other.
//
// A rule is applied only to a change that touches one of its configs, so that a contradiction which
// a store holds already does not stand in the way of other changes.
// Tests: broker/handlers/configs_test.cc.
#pragma once

#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "broker/config/sources.h"

namespace weir::broker::config {

/// An edit sets a key, or deletes it if it has no value.
using Edits = std::vector<std::pair<std::string, std::optional<std::string>>>;

/// Returns the contradiction that the edits would cause in a topic's configs, or an empty text.
std::string topic_edits_problem(const Sources& sources, const api::ConfigMap& configs,
                                const Edits& edits);
/// Checks edits of the broker `sources.node` likewise; node -1 stands for all brokers.
std::string broker_edits_problem(const Sources& sources, const Edits& edits);

}  // namespace weir::broker::config
