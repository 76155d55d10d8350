#include "engine/groups/group_proposals.h"

#include <algorithm>

namespace weir::engine {

namespace {

constexpr Duration kProposeWaitMax = 30s;

}  // namespace

state::command::JoinGroup join_command(const api::JoinRequest& request) {
  state::command::JoinGroup command;
  command.group_id = request.group;
  command.member_id = request.member;
  command.new_member_id = request.new_member;
  command.instance_id = request.instance;
  command.require_known_member = request.require_known_member;
  command.client_id = request.client_id;
  command.client_host = request.client_host;
  command.session_timeout_ms = request.session_timeout_ms;
  command.rebalance_timeout_ms = request.rebalance_timeout_ms;
  command.protocol_type = request.protocol_type;
  for (const api::OfferedProtocol& protocol : request.protocols)
    command.protocols.push_back({protocol.name, protocol.metadata});
  command.group_size_max = request.group_size_max;
  command.initial_delay_ms = request.initial_delay_ms;
  return command;
}

rt::Task<Result<state::CommandOutcome>> GroupProposer::propose(Proposal proposal,
                                                               MonoTime deadline) {
  if (stopping_) co_return fail(ErrorCode::cancelled, "the broker is stopping");
  co_return co_await proposer_.propose(std::move(proposal),
                                       std::min(deadline, loop_.now() + kProposeWaitMax));
}

}  // namespace weir::engine
