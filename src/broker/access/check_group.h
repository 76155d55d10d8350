// The check that a group passes before a handler names it to the engine.
//
// Whether the group exists is not decided here: the engine says that, after its own barrier.
// Tests: handlers/operations_test.cc, handlers/groups_test.cc.
#pragma once

#include <string_view>

#include "broker/access/access.h"

namespace weir::broker {

/// Refuses a group on which `operation` is forbidden, then an id that is empty or too long.
KafkaError check_group(const Access& access, Operation operation, std::string_view group);

}  // namespace weir::broker
