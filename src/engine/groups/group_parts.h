// GroupParts: what the classes that serve requests about groups have in common.
//
// Tests: those of the classes that take it.
#pragma once

#include <string>

#include "base/log.h"
#include "engine/groups/group_liveness.h"
#include "engine/groups/group_proposals.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/groups/group_table.h"

namespace weir::engine {

/// All of them outlive their users.
struct GroupParts {
  rt::Loop& loop;
  Follower& follower;
  Proposer& proposer;
  GroupProposer& for_clients;
  GroupLiveness& liveness;
  Logger& logger;

  const state::State& state() const { return follower.state(); }
  /// Returns null if the group is unknown or a classic one.
  const state::ConsumerGroup* consumer_group(const std::string& id) const {
    const state::Group* group = state().groups().find(id);
    return group == nullptr ? nullptr : group->consumer();
  }
};

}  // namespace weir::engine
