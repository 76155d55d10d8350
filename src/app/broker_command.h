// The option table of `weir broker`: the contract that scripts and tests rely on.
//
// Tests: options_test.cc, program_test.cc.
#pragma once

#include "cli/option_table.h"

namespace weir::app {

const cli::CommandSpec& broker_command();

}  // namespace weir::app
