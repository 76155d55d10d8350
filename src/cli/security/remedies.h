// What to do about an error of TLS, of a sign-in or of missing rights.
//
// These errors share the code `configuration`, so they are told apart by their words.
// Tests: tests/e2e/test_client_security.py.
#pragma once

#include <optional>
#include <string_view>

#include "base/result.h"

namespace weir::cli {

/// Returns nothing for an error of another kind, and an empty text if the error says it all.
std::optional<std::string_view> security_remedy(const Error& error);

/// The same for a user whom the file of --command-config names, where that changes the remedy.
std::optional<std::string_view> remedy_in_file(const Error& error);

}  // namespace weir::cli
