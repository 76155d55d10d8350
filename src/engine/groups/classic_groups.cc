#include "engine/groups/classic_groups.h"

#include "engine/groups/group_proposals.h"
#include "engine/limits.h"
#include "engine/log/outcomes.h"
#include "state/commands/join_group.h"
#include "state/commands/leave_group.h"
#include "state/commands/sync_group.h"
#include "state/groups/classic.h"
#include "state/groups/hooks.h"

namespace weir::engine {

using state::GroupPhase;

namespace {

Error stopping() { return {ErrorCode::cancelled, "the broker is stopping"}; }

}  // namespace

void ClassicGroups::stop() {
  stopping_ = true;
  wake_all();
}

void ClassicGroups::on_changed(const state::ChangedGroups& changed) {
  if (changed.all) return wake_all();
  for (const std::string& id : changed.groups) {
    const auto [first, last] = waiters_.equal_range(id);
    for (auto at = first; at != last; ++at) at->second->notify_all();
  }
}

void ClassicGroups::wake_all() {
  for (auto& [id, waiter] : waiters_) waiter->notify_all();
}

// --- parking ---

/// A request that waits for its group. Its member counts as alive while this object lives.
struct ClassicGroups::Parking {
  Parking(ClassicGroups& groups, std::string group_id, std::string member_id, MonoTime until,
          const bool* cancel)
      : owner(groups),
        group(std::move(group_id)),
        member(std::move(member_id)),
        deadline(until),
        cancelled(cancel),
        waiter(groups.parts_.loop),
        at(groups.waiters_.emplace(group, &waiter)) {
    owner.parts_.liveness.park(group, member);
  }
  Parking(const Parking&) = delete;
  Parking& operator=(const Parking&) = delete;
  ~Parking() {
    owner.waiters_.erase(at);
    owner.parts_.liveness.unpark(group, member);
  }

  ClassicGroups& owner;
  std::string group;
  std::string member;
  MonoTime deadline;
  const bool* cancelled;
  rt::Event waiter;
  std::multimap<std::string, rt::Event*, std::less<>>::iterator at;
  std::optional<Error> why;
};

rt::Task<bool> ClassicGroups::wait(Parking& parking) {
  const auto given_up = [&] {
    return stopping_ || (parking.cancelled != nullptr && *parking.cancelled);
  };
  // What happened while the request waited for the log wakes nobody any more.
  bool in_time = true;
  if (!given_up() && parts_.follower.halted().empty())
    in_time = co_await parking.waiter.wait_until(parking.deadline);
  if (given_up()) {
    parking.why = stopping();
  } else if (!parts_.follower.halted().empty()) {
    parking.why = Error{ErrorCode::unavailable, parts_.follower.halted()};
  } else if (!in_time) {
    parking.why = Error{ErrorCode::timed_out, "the group did not finish its rebalance in time"};
  }
  co_return !parking.why;
}

api::Refusal ClassicGroups::refusal_for_absent(std::string_view group,
                                               const std::optional<std::string>& instance) const {
  const state::GroupTable& table = state().groups();
  const state::Slot slot = table.find_slot(group);
  const bool taken =
      slot != state::kNoSlot && instance && table.find_instance(slot, *instance) != state::kNoSlot;
  return taken ? api::Refusal::fenced_instance : api::Refusal::unknown_member;
}

// --- joining ---

void ClassicGroups::fill_join_answer(const state::Group& group, const state::GroupMember& member,
                                     api::JoinAnswer& answer) const {
  answer.generation = group->generation;
  answer.protocol_type = group->protocol_type;
  answer.protocol_name = group->protocol_name;
  answer.leader = group->leader;
  answer.member = member->id;
  if (answer.leader != answer.member) return;
  for (state::Slot slot : group.members) {
    const state::GroupMember& other = state().groups().member(slot);
    if (other.pending()) continue;
    api::JoinedMember& out = answer.members.emplace_back();
    out.id = other->id;
    out.instance = other->instance;
    for (const api::OfferedProtocol& protocol : other->protocols)
      if (protocol.name == group->protocol_name) out.metadata = protocol.metadata;
  }
}

bool ClassicGroups::try_answer_join(const api::JoinRequest& request, const std::string& member,
                                    std::int32_t generation, api::JoinAnswer& answer) const {
  const state::Group* group = state().groups().find(request.group);
  if (group != nullptr && group->consumer() != nullptr) {
    // It became a consumer group while the request waited: joining again says how to go on.
    answer.refusal = api::Refusal::rebalance_in_progress;
    return true;
  }
  const state::GroupMember* found =
      group == nullptr ? nullptr : state().groups().find_member(*group, member);
  if (found == nullptr || found->pending()) {
    answer.refusal = refusal_for_absent(request.group, request.instance);
    return true;
  }
  if ((*group)->generation < generation) return false;
  fill_join_answer(*group, *found, answer);
  return true;
}

rt::Task<api::JoinAnswer> ClassicGroups::join(api::JoinRequest request, MonoTime deadline,
                                              const bool* cancelled) {
  api::JoinAnswer answer;
  if (parked() >= kParkedGroupCallsMax) {
    answer.failure = Error{ErrorCode::unavailable, "too many joins wait at this broker"};
    co_return answer;
  }
  // A static member takes its own place when it comes again.
  if (!request.member.empty() || request.instance)
    co_return co_await join_and_wait(std::move(request), deadline, cancelled);
  state::command::LeaveGroup leave;
  leave.group_id = request.group;
  leave.members.push_back({request.new_member, std::nullopt});
  answer = co_await join_and_wait(std::move(request), deadline, cancelled);
  if (answer.ok() && cancelled != nullptr && *cancelled) {
    answer = api::JoinAnswer();
    answer.failure = stopping();
  }
  // Its client does not learn the id and comes again under another. This lands behind the join.
  if (needs_leave(answer.failure) || answer.refusal == api::Refusal::rebalance_in_progress)
    parts_.proposer.submit(make_proposal(leave), nullptr);
  co_return answer;
}

rt::Task<api::JoinAnswer> ClassicGroups::join_and_wait(api::JoinRequest request, MonoTime deadline,
                                                       const bool* cancelled) {
  api::JoinAnswer answer;
  parts_.liveness.heard(request.group, request.member);
  if (is_consumer_group(request.group))
    static_cast<api::Outcome&>(answer) = co_await mixed_.check_instance(request, deadline);
  if (!answer.ok()) co_return answer;
  auto outcome =
      co_await parts_.for_clients.propose(make_perishable(join_command(request)), deadline);
  if (!outcome) {
    answer.failure = outcome.error();
    co_return answer;
  }
  answer.refusal = outcome->refusal;
  if (!answer.ok()) co_return answer;
  const std::int64_t value = outcome->items.empty() ? 0 : outcome->items.front().value;
  const state::JoinResult result = state::join_result(value);
  const std::int32_t generation = state::join_generation(value);
  const std::string member = request.member.empty() ? request.new_member : request.member;
  parts_.liveness.heard(request.group, member);
  answer.member = member;
  answer.member_id_required = result == state::JoinResult::member_id_required;
  if (answer.member_id_required) co_return answer;
  answer.skip_assignment = result == state::JoinResult::replaced;
  if (is_consumer_group(request.group))
    co_return co_await mixed_.finish_join(std::move(request), member, deadline);

  // The metadata keeps the request's frame, whose memory the other joins need to be read at all.
  request.protocols.clear();
  Parking parking(*this, request.group, member, deadline, cancelled);
  while (!try_answer_join(request, member, generation, answer)) {
    if (co_await wait(parking)) continue;
    answer.failure = parking.why;
    break;
  }
  answer.skip_assignment &= answer.leader == answer.member;
  co_return answer;
}

// --- syncing ---

bool ClassicGroups::try_answer_sync(const api::MemberId& from, api::SyncAnswer& answer) const {
  if (is_consumer_group(from.group)) {
    answer.refusal = api::Refusal::rebalance_in_progress;
    return true;
  }
  const state::Group* group = state().groups().find(from.group);
  const state::GroupMember* member =
      group == nullptr ? nullptr : state().groups().find_member(*group, from.member);
  if (member == nullptr || member->pending()) {
    answer.refusal = refusal_for_absent(from.group, from.instance);
    return true;
  }
  if ((*group)->generation != from.generation || (*group)->phase == GroupPhase::preparing) {
    answer.refusal = api::Refusal::rebalance_in_progress;
    return true;
  }
  if ((*group)->phase != GroupPhase::stable) return false;
  answer.protocol_type = (*group)->protocol_type;
  answer.protocol_name = (*group)->protocol_name;
  answer.assignment = (*member)->assignment;
  return true;
}

rt::Task<api::SyncAnswer> ClassicGroups::sync(api::SyncRequest request, MonoTime deadline,
                                              const bool* cancelled) {
  api::SyncAnswer answer;
  state::command::SyncGroup command;
  command.group_id = request.from.group;
  command.member_id = request.from.member;
  command.instance_id = request.from.instance;
  command.generation = request.from.generation;
  command.protocol_type = std::move(request.protocol_type);
  command.protocol_name = std::move(request.protocol_name);
  for (auto& [member, assignment] : request.assignments)
    command.assignments.push_back({std::move(member), std::move(assignment)});
  parts_.liveness.heard(request.from.group, request.from.member);
  auto outcome = co_await parts_.for_clients.propose(make_perishable(command), deadline);
  if (!outcome) {
    answer.failure = outcome.error();
    co_return answer;
  }
  answer.refusal = outcome->refusal;
  parts_.liveness.heard(request.from.group, request.from.member);
  if (!answer.ok()) co_return answer;
  if (is_consumer_group(request.from.group))
    co_return mixed_.finish_sync(request.from.group, request.from.member);
  command.assignments.clear();
  Parking parking(*this, request.from.group, request.from.member, deadline, cancelled);
  while (!try_answer_sync(request.from, answer)) {
    if (co_await wait(parking)) continue;
    answer.failure = parking.why;
    break;
  }
  co_return answer;
}

// --- heartbeats and leaving ---

api::Refusal ClassicGroups::check_heartbeat(const api::MemberId& from) const {
  if (is_consumer_group(from.group)) return mixed_.check_heartbeat(from);
  const state::GroupTable& table = state().groups();
  const state::Slot slot = table.find_slot(from.group);
  if (slot == state::kNoSlot) return api::Refusal::unknown_member;
  const state::Group& group = table.group(slot);
  const api::Refusal refusal =
      check_member(table, {slot, from.member, from.instance}, from.generation);
  if (refusal != api::Refusal::none) return refusal;
  if (group->phase == GroupPhase::empty) return api::Refusal::unknown_member;
  return group->phase == GroupPhase::preparing ? api::Refusal::rebalance_in_progress
                                               : api::Refusal::none;
}

rt::Task<api::Outcome> ClassicGroups::heartbeat(api::MemberId from, MonoTime deadline) {
  api::Outcome outcome;
  outcome.refusal = check_heartbeat(from);
  const auto harmless = [&] {
    return outcome.ok() || outcome.refusal == api::Refusal::rebalance_in_progress;
  };
  if (!harmless()) {
    // What this broker has folded may accept but not refuse. The group may also be of the other
    // kind by then.
    auto proved = co_await parts_.follower.barrier(deadline);
    if (!proved) co_return api::Outcome{.failure = proved.error()};
    outcome.refusal = check_heartbeat(from);
  }
  if (!harmless()) co_return outcome;
  parts_.liveness.heard(from.group, from.member);
  if (is_consumer_group(from.group) &&
      co_await mixed_.fence_if_late(from.group, from.member, deadline))
    outcome.refusal = api::Refusal::unknown_member;
  co_return outcome;
}

rt::Task<std::vector<api::Outcome>> ClassicGroups::leave(std::string group,
                                                         std::vector<api::LeavingId> members,
                                                         MonoTime deadline) {
  state::command::LeaveGroup command;
  command.group_id = group;
  for (api::LeavingId& member : members)
    command.members.push_back({std::move(member.member), std::move(member.instance)});
  auto outcome = co_await parts_.for_clients.propose(make_proposal(command), deadline);
  if (is_consumer_group(group)) mixed_.finish_leave(group);
  co_return item_outcomes(outcome, members.size());
}

}  // namespace weir::engine
