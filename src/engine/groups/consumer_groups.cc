#include "engine/groups/consumer_groups.h"

#include <algorithm>
#include <map>

#include "base/narrow.h"
#include "engine/groups/consumer_assignment.h"
#include "engine/groups/group_directory.h"
#include "engine/groups/group_proposals.h"
#include "engine/limits.h"
#include "engine/log/outcomes.h"
#include "state/commands/leave_consumer_group.h"
#include "state/consumer_groups/embedded.h"
#include "state/consumer_groups/heartbeat.h"
#include "state/groups/group_table.h"

namespace weir::engine {
namespace {

state::command::ConsumerGroupHeartbeat command_of(const api::ConsumerHeartbeat& request) {
  state::command::ConsumerGroupHeartbeat out;
  out.group_id = request.group;
  out.member_id = request.member;
  out.member_epoch = request.epoch;
  out.instance_id = request.instance;
  out.rack_id = request.rack;
  out.client_id = request.client_id;
  out.client_host = request.client_host;
  out.session_timeout_ms = request.settings.session_timeout_ms;
  out.rebalance_timeout_ms = request.rebalance_timeout_ms;
  out.topics = request.topics;
  out.regex = request.regex;
  out.assignor = request.assignor;
  if (request.owned) {
    out.owned.emplace();
    for (const api::PartitionRef& at : *request.owned) {
      if (out.owned->empty() || out.owned->back().topic_id != at.topic)
        out.owned->push_back({.topic_id = at.topic, .partitions = {}});
      out.owned->back().partitions.push_back(at.partition.value);
    }
  }
  out.members_max = request.settings.members_max;
  out.may_upgrade = request.settings.may_upgrade;
  return out;
}

/// Whether two classic members hold the same partition.
bool shares_a_partition(const state::GroupTable& groups, const std::string& id) {
  const state::Group* group = groups.find(id);
  if (group == nullptr) return false;
  std::map<std::string, std::map<std::int32_t, state::Slot>> holders;
  for (state::Slot member : group->members) {
    const auto assignment = state::parse_assignment(groups.member(member)->assignment);
    if (!assignment) continue;
    for (const auto& [topic, partitions] : *assignment)
      for (std::int32_t partition : partitions)
        if (holders[topic].emplace(partition, member).first->second != member) return true;
  }
  return false;
}

api::ConsumerMemberDescription described(const state::ConsumerMember& member) {
  api::ConsumerMemberDescription out;
  out.id = member.id;
  out.instance = member.instance;
  out.rack = member.rack;
  out.epoch = member.epoch;
  out.client_id = member.client_id;
  out.client_host = member.client_host;
  out.topics = member.topics;
  if (!member.regex.empty()) out.regex = member.regex;
  for (const state::HeldPartition& held : member.assigned) out.assigned.push_back(held.at);
  out.target = member.target;
  out.classic = member.classic.has_value();
  return out;
}

api::ConsumerHeartbeatAnswer ended(api::Outcome why) {
  api::ConsumerHeartbeatAnswer answer;
  static_cast<api::Outcome&>(answer) = std::move(why);
  return answer;
}

}  // namespace

ConsumerGroups::Prediction ConsumerGroups::predict(
    const state::command::ConsumerGroupHeartbeat& command) const {
  const state::State& state = parts_.state();
  const state::ConsumerGroup* group = parts_.consumer_group(command.group_id);
  if (group == nullptr) {
    if (command.member_epoch == 0) return {api::Refusal::none, true};
    return {api::Refusal::group_not_found, false};
  }
  state::HeartbeatEffect effect = state::effect_of_heartbeat(
      *group, command, nullptr, [&](const TopicId& id) -> std::string_view {
        const api::TopicInfo* topic = state.topic(id);
        return topic == nullptr ? std::string_view() : std::string_view(topic->name);
      });
  Prediction predicted{effect.refusal, effect.member.has_value(), false};
  const state::ConsumerMember* member = group->find(command.member_id);
  if (command.owned && member != nullptr && !predicted.changes) {
    std::size_t holds = 0;
    for (const auto& topic : *command.owned)
      for (std::int32_t partition : topic.partitions) {
        const api::PartitionRef at{topic.topic_id, PartitionIndex(partition)};
        predicted.differs |= find_held(member->assigned, at) == nullptr;
        ++holds;
      }
    predicted.differs |= holds != member->assigned.size();
  }
  return predicted;
}

rt::Task<api::ConsumerHeartbeatAnswer> ConsumerGroups::heartbeat(api::ConsumerHeartbeat request,
                                                                 MonoTime deadline) {
  if (request.epoch != 0) co_return co_await serve(std::move(request), deadline);
  const bool drawn = request.member_is_drawn;
  state::command::LeaveConsumerGroup leave;
  leave.group_id = request.group;
  leave.members.push_back({.member_id = request.member, .instance_id = request.instance});
  api::ConsumerHeartbeatAnswer out = co_await serve(std::move(request), deadline);
  // Its client will not come again under this id. This lands behind the join.
  if (needs_leave(out.failure) && (drawn || out.failure->is(ErrorCode::too_large)))
    parts_.proposer.submit(make_proposal(leave), nullptr);
  co_return out;
}

rt::Task<api::ConsumerHeartbeatAnswer> ConsumerGroups::serve(api::ConsumerHeartbeat request,
                                                             MonoTime deadline) {
  state::command::ConsumerGroupHeartbeat command = command_of(request);
  // At level 1, brokers may disagree about who keeps a shared partition in an upgrade.
  if (request.epoch == 0 && parts_.state().level() < state::kLevel2 &&
      !parts_.consumer_group(request.group)) {
    Result<void> barrier = co_await parts_.follower.barrier(deadline);
    if (!barrier) co_return ended({.failure = barrier.error()});
    if (shares_a_partition(parts_.state().groups(), request.group)) command.may_upgrade = false;
  }
  Prediction predicted = predict(command);
  // The member is alive even if the barrier fails.
  if (predicted.differs) parts_.liveness.heard(request.group, request.member);
  // A member reports only once what it gave up, so a broker that is behind must not miss it.
  if (predicted.refusal != api::Refusal::none || predicted.differs) {
    Result<void> barrier = co_await parts_.follower.barrier(deadline);
    if (!barrier) co_return ended({.failure = barrier.error()});
    predicted = predict(command);
    if (predicted.refusal != api::Refusal::none) co_return ended({.refusal = predicted.refusal});
  }
  parts_.liveness.heard(request.group, request.member);
  // Every join is written: it ends the guard of those of its member that are still on their way.
  if (predicted.changes || request.epoch == 0) {
    if (request.epoch == 0)
      command.guard_sign = narrow<std::int64_t>(
          state::sign_for_join(parts_.consumer_group(request.group), command).value);
    api::Outcome outcome =
        sole_outcome(co_await parts_.proposer.propose(make_perishable(command), deadline));
    if (!outcome.ok()) co_return ended(outcome);
    parts_.liveness.heard(request.group, request.member);
  }
  rebalancer_.note_settings(request.group, request.settings);
  // An assignment that it waited for may have moved the member under the same epoch.
  bool waits = rebalancer_.needs_assignment(request.group);
  if (waits) {
    const bool over = co_await rebalancer_.assign_and_wait(
        request.group, request.member, Rebalancer::Advance::with_assignment, deadline);
    // An assignment in a stalled write may yet move the member. After an error its client tells
    // what it holds, and so is forgiven the epoch that it missed.
    const bool may_land_late = parts_.proposer.stalled_for() >= kTroubleShownAfter &&
                               rebalancer_.needs_assignment(request.group);
    if (!over || may_land_late)
      co_return ended(
          {.failure = Error{ErrorCode::timed_out, "the group's assignment was not ready in time"}});
  }
  // Only a new member is refused; the others keep their partitions.
  if (request.epoch == 0 && rebalancer_.is_too_large(request.group))
    co_return ended({.failure = Error{ErrorCode::too_large, kAssignmentTooLarge}});
  if (co_await rebalancer_.fence_if_late(request.group, request.member, deadline))
    co_return ended({.refusal = api::Refusal::fenced_member_epoch});
  co_return answer(request, predicted.changes || waits);
}

api::ConsumerHeartbeatAnswer ConsumerGroups::answer(const api::ConsumerHeartbeat& request,
                                                    bool changed) const {
  api::ConsumerHeartbeatAnswer out;
  const state::ConsumerGroup* group = parts_.consumer_group(request.group);
  const state::ConsumerMember* member = group == nullptr ? nullptr : group->find(request.member);
  if (member == nullptr) {
    // It was fenced between its command and now.
    out.refusal = api::Refusal::unknown_member;
    return out;
  }
  if (member->epoch == 0 && group->target_epoch() == 0) {
    out.failure = Error{ErrorCode::unavailable, "the group has no assignment yet"};
    return out;
  }
  out.epoch = member->epoch;
  // A member keeps its epoch while it has to give something up, so that does not show what it
  // knows.
  const bool knows =
      member->epoch == request.epoch && member->state != state::MemberState::unrevoked;
  if (!changed && !request.full() && knows) return out;
  out.assignment.emplace();
  for (const state::HeldPartition& held : member->assigned)
    if (parts_.state().topic(held.at.topic) != nullptr) out.assignment->push_back(held.at);
  return out;
}

rt::Task<api::Outcome> ConsumerGroups::leave(api::MemberId from, bool temporary,
                                             api::ConsumerGroupSettings settings,
                                             MonoTime deadline) {
  const auto check_member = [&] {
    const state::ConsumerGroup* group = parts_.consumer_group(from.group);
    if (group == nullptr) return api::Refusal::group_not_found;
    return state::find_claimed(*group, from.member, from.instance).refusal;
  };
  if (check_member() != api::Refusal::none) {
    Result<void> barrier = co_await parts_.follower.barrier(deadline);
    if (!barrier) co_return api::Outcome{.failure = barrier.error()};
    api::Refusal refusal = check_member();
    if (refusal != api::Refusal::none) co_return api::Outcome{.refusal = refusal};
  }
  state::command::LeaveConsumerGroup command;
  command.group_id = from.group;
  command.members.push_back(
      {.member_id = from.member, .instance_id = from.instance, .temporary = temporary});
  api::Outcome outcome =
      sole_outcome(co_await parts_.proposer.propose(make_proposal(command), deadline));
  if (!outcome.ok() || temporary) co_return outcome;
  rebalancer_.note_settings(from.group, settings);
  rebalancer_.rebalance_if_due(from.group);
  co_return outcome;
}

rt::Task<std::vector<api::ConsumerGroupDescription>> ConsumerGroups::describe(
    std::vector<std::string> groups, std::string default_assignor, MonoTime deadline) {
  std::vector<api::ConsumerGroupDescription> out;
  Result<void> barrier = co_await parts_.follower.barrier(deadline);
  for (std::string& id : groups) {
    api::ConsumerGroupDescription& one = out.emplace_back();
    one.group = id;
    const state::ConsumerGroup* group = barrier ? parts_.consumer_group(id) : nullptr;
    if (!barrier) one.failure = barrier.error();
    if (barrier && group == nullptr) one.refusal = api::Refusal::group_not_found;
    if (group == nullptr) continue;
    one.state = state_name(*parts_.state().groups().find(id));
    one.epoch = group->epoch();
    one.target_epoch = group->target_epoch();
    one.assignor = preferred_assignor(*group, default_assignor);
    for (const auto& [name, member] : group->members()) one.members.push_back(described(member));
  }
  co_return out;
}

}  // namespace weir::engine
