// `weir config describe` and `weir config alter`.
//
// Tests: commands_test.cc.
#pragma once

#include "cli/session.h"
#include "client/admin_client.h"

namespace weir::cli {

rt::Task<ExitStatus> describe_configs(Session& session);
rt::Task<ExitStatus> alter_configs(Session& session);

/// Returns the value as it is shown to people, which may be "(secret)" or "(unset)".
std::string shown_value(const client::ConfigEntry& config);

}  // namespace weir::cli
