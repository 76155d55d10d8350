// What a command asks of the person who runs it: passwords, and leave to go on.
//
// Reads wait without a deadline. Errors: cancelled (Ctrl-C), invalid_argument, and those of a file.
// Tests: tests/e2e/test_security_commands.py.
#pragma once

#include <string>

#include "base/secret.h"
#include "cli/console.h"
#include "cli/settings.h"

namespace weir::cli {

/// Reads the file that the setting names. A line end at its end is no part of the password.
Result<Secret> password_in_file(const Setting& path, const ReadFile& read_file);

/// Asks at the terminal, which does not show what is typed.
rt::Task<Result<Secret>> ask_password(Console& console, std::string question);

/// Gets the password that a user is to have: from --new-password-file, from --password-file unless
/// that belongs to --user, by asking twice, or as the first line of standard input.
rt::Task<Result<Secret>> new_password(const Settings& settings, Console& console,
                                      const ReadFile& read_file, std::string user);

/// Returns true only for "y" or "yes".
rt::Task<Result<bool>> confirm(Console& console, std::string question);

}  // namespace weir::cli
