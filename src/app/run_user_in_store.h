// `weir user create --store`: takes the options and the password to `create_user_in_store`.
//
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <string>

#include "cli/console.h"
#include "cli/settings.h"

namespace weir::app {

/// The environment often holds the credentials for the store.
cli::ExitStatus run_user_in_store(const cli::Settings& settings, const std::string& name,
                                  const cli::Environment& environment);

}  // namespace weir::app
