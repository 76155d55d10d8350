// Options for one listener, as Kafka spells them: `listener.name.NAME.KEY`, and for SASL also
// `listener.name.NAME.MECHANISM.KEY`, with name and mechanism in lower case.
// Tests: listener_values_test.cc.
#pragma once

#include <string>
#include <string_view>

#include "broker/config/sources.h"

namespace weir::broker::config {

struct ListenerScope {
  std::string_view listener;
  /// The mechanism is empty for options that do not depend on one.
  std::string_view mechanism = {};
};

/// Returns the prefix of the options of this scope, with its last dot.
std::string prefix_of(ListenerScope scope);

/// Returns the most specific value that was given at the start, or null.
const std::string* listener_value(const StaticValues& given, ListenerScope scope,
                                  std::string_view key);

}  // namespace weir::broker::config
