// The option table of `weir gateway`: its own options, those of the broker that make sense without
// a store, and the names that the old gateway has for some of them.
//
// Tests: gateway_options_test.cc.
#pragma once

#include <span>
#include <string>

#include "app/load_settings.h"

namespace weir::app {

const cli::CommandSpec& gateway_command();

/// Does what cli::parse_arguments does, but says why an option of the broker is not for a gateway.
Result<cli::Arguments> parse_gateway_arguments(std::span<const std::string> words);

/// Does what load_settings does, and then moves what was given under an old name to today's. So the
/// readers of the settings know today's names only.
Result<cli::Settings> load_gateway_settings(const cli::Arguments& arguments,
                                            const ProcessInputs& inputs);

}  // namespace weir::app
