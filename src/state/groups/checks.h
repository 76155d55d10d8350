// What the folds of groups refuse as malformed: texts and lists beyond the limits of limits.h.
//
// Tests: classic_test.cc and groups_golden_test.cc.
#pragma once

#include <string>

#include "state/fold.h"

namespace weir::state {

bool is_group_text(const std::string& text);
bool is_group_id(const std::string& id);
bool well_formed(const command::JoinGroup& command);
bool well_formed(const command::SyncGroup& command);
bool well_formed(const command::CommitOffsets& command);
/// Whether the limits allow `bytes` more for groups and, with `new_group`, one more group.
bool has_room(const Tables& tables, bool new_group, std::uint64_t bytes);

}  // namespace weir::state
