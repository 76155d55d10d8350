// MixedGroups: answers members of the classic protocol in a group of the consumer protocol.
//
// Such groups exist while an application migrates without a pause. ClassicGroups takes the
// requests, and asks here wherever the group is not a classic one.
//
// Tests: consumer_groups_upgrade_test.cc, and those of the group handlers.
#pragma once

#include <string>

#include "api/groups.h"
#include "engine/groups/group_parts.h"
#include "engine/groups/rebalancer.h"

namespace weir::engine {

class MixedGroups {
 public:
  MixedGroups(GroupParts parts, Rebalancer& rebalancer) : parts_(parts), rebalancer_(rebalancer) {}

  /// Refuses a join whose instance id another member has taken. The fold of feature level 1 does
  /// not check this.
  rt::Task<api::Outcome> check_instance(const api::JoinRequest& request, MonoTime deadline);
  /// Answers a join whose command was folded, after moving the member to the newest assignment.
  rt::Task<api::JoinAnswer> finish_join(api::JoinRequest request, std::string member,
                                        MonoTime deadline);
  /// Answers a sync whose command was folded.
  api::SyncAnswer finish_sync(const std::string& group, const std::string& member) const;
  /// Sees that the remaining members get the partitions of those that left.
  void finish_leave(const std::string& group) { rebalancer_.rebalance_if_due(group); }
  api::Refusal check_heartbeat(const api::MemberId& from) const;
  /// Removes a member that is late to join again. Returns whether it was removed.
  rt::Task<bool> fence_if_late(std::string group, std::string member, MonoTime deadline);

 private:
  GroupParts parts_;
  Rebalancer& rebalancer_;
};

}  // namespace weir::engine
