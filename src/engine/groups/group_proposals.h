// What the commands of groups have in common on their way into the log.
//
// Tests: groups_faults_test.cc, groups_outage_test.cc.
#pragma once

#include <optional>

#include "api/groups.h"
#include "engine/log/proposer.h"
#include "state/commands/join_group.h"

namespace weir::engine {

/// A command that speaks for a client only while the client waits for it. One that was told of a
/// failure goes on, under another id or at another broker, and must not be overtaken by its past.
/// In a create whose outcome is unclear the command may still land.
template <class Command>
Proposal make_perishable(const Command& command) {
  Proposal proposal = make_proposal(command);
  proposal.dies_at_deadline = true;
  proposal.dies_with_incarnation = true;
  return proposal;
}

/// Whether a join that ended so may have left a member behind. One that a full disk refused has
/// not, and a leave for each of its retries would wait ahead of the deletion that would make room.
inline bool needs_leave(const std::optional<Error>& failure) {
  return failure && !failure->is(ErrorCode::out_of_space);
}

state::command::JoinGroup join_command(const api::JoinRequest& request);

/// Proposes for a client that waits. A join may wait for minutes, but not for the log: its client
/// would learn nothing of the outage. So the wait is cut short here.
class GroupProposer {
 public:
  GroupProposer(rt::Loop& loop, Proposer& proposer) : loop_(loop), proposer_(proposer) {}

  /// Fails as `Proposer::propose` does, and with `cancelled` after `stop`.
  rt::Task<Result<state::CommandOutcome>> propose(Proposal proposal, MonoTime deadline);
  void stop() { stopping_ = true; }

 private:
  rt::Loop& loop_;
  Proposer& proposer_;
  bool stopping_ = false;
};

}  // namespace weir::engine
