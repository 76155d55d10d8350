// Checks of one option value by its kind.
//
// Tests: commands_test.cc.
#pragma once

#include <string_view>

#include "base/result.h"
#include "cli/option_table.h"

namespace weir::cli {

/// Fails with invalid_argument, saying what is wrong with `value` and what would be right.
Result<void> check_value(const OptionSpec& option, std::string_view value);

}  // namespace weir::cli
