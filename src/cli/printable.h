// Text that others chose must not forge a line or drive the terminal.
//
// Tests: printable_test.cc.
#pragma once

#include <string>
#include <string_view>

namespace weir::cli {

/// Spells control characters, marks that turn the direction of writing, and bytes that are no
/// UTF-8 as \xNN. Everything else stays.
std::string printable(std::string_view text);

}  // namespace weir::cli
