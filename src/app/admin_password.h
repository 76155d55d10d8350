// The password of the first user, from WEIR_ADMIN_PASSWORD or WEIR_ADMIN_PASSWORD_FILE.
//
// Tests: tests/e2e/test_sign_in.py.
#pragma once

#include <optional>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"
#include "cli/settings.h"

namespace weir::app {

inline constexpr std::string_view kAdminUser = "admin";

/// A line break at the end of the file is no part of the password. Errors name the source.
Result<std::optional<Secret>> admin_password(const cli::Settings& settings);

}  // namespace weir::app
