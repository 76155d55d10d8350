// Kafka takes the users of PLAIN from the JAAS text of a listener, as `user_NAME="PASSWORD"`. weir
// has one place for users, the cluster's state, so it refuses such a list instead of ignoring it.
//
// Tests: options_test.cc.
#pragma once

#include <string_view>

#include "base/result.h"

namespace weir::broker {

/// Errors: invalid_argument, with the commands that create the same users, and no password.
Result<void> refuse_jaas_users(std::string_view jaas);

}  // namespace weir::broker
