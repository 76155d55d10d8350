// Where a command that serves groups of every kind meets a group of the consumer protocol.
//
// The folds of groups/ find the group and hand over; consumer_groups/hooks.cc has the rest.
// Each function does what the command asks, in full, or refuses. `group` is a consumer group.
//
// Tests: consumer_groups/consumer_groups_golden_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/ids.h"
#include "state/fold.h"
#include "state/slab.h"

namespace weir::state {

/// Folds a classic JoinGroup into a consumer group that has members (online migration). The outcome
/// has the usual item of a JoinGroup (classic.h).
void join_consumer_group(FoldContext& context, Slot group, const command::JoinGroup& command,
                         Verdict& verdict);
void sync_consumer_group(FoldContext& context, Slot group, const command::SyncGroup& command,
                         Verdict& verdict);
/// Removes one member that a LeaveGroup names.
api::Refusal leave_consumer_group(FoldContext& context, Slot group, std::string_view member,
                                  const std::optional<std::string>& instance);
/// Removes a member that has been silent since `last_sign`. Refuses with guard_mismatch if it has
/// been heard since, and with not_found if it is gone.
api::Refusal expire_consumer_member(FoldContext& context, Slot group, std::string_view member,
                                    Position last_sign);
void vouch_consumer_member(FoldContext& context, Slot group, std::string_view member);

/// The identity under which offsets are committed. It is checked for each partition, and an
/// accepted commit counts as a sign of life.
struct CommitClaim {
  std::string_view member;
  const std::optional<std::string>& instance;
  std::int32_t epoch = -1;
};
api::Refusal check_consumer_commit(FoldContext& context, Slot group, const CommitClaim& claim,
                                   const api::PartitionRef& at);
/// Checks that a member may fetch offsets. OffsetFetch names the member from version 9 on.
api::Refusal check_consumer_fetch(const Group& group, std::string_view member, std::int32_t epoch);
/// Whether a member reads the topic, so that its offsets may not be deleted.
bool consumer_group_reads(const Tables& tables, const Group& group, const api::PartitionRef& at);

}  // namespace weir::state
