#include "engine/groups/mixed_groups.h"

#include "state/consumer_groups/heartbeat.h"
#include "state/consumer_groups/migration.h"

namespace weir::engine {

rt::Task<api::Outcome> MixedGroups::check_instance(const api::JoinRequest& request,
                                                   MonoTime deadline) {
  if (parts_.state().level() >= state::kLevel2 || !request.instance || request.member.empty())
    co_return api::Outcome();
  const Result<void> barrier = co_await parts_.follower.barrier(deadline);
  if (!barrier) co_return api::Outcome{.failure = barrier.error()};
  const state::ConsumerGroup* group = parts_.consumer_group(request.group);
  const bool fenced =
      group != nullptr && state::find_claimed(*group, request.member, request.instance).refusal ==
                              api::Refusal::fenced_instance;
  co_return api::Outcome{.refusal = fenced ? api::Refusal::fenced_instance : api::Refusal::none};
}

rt::Task<api::JoinAnswer> MixedGroups::finish_join(api::JoinRequest request, std::string id,
                                                   MonoTime deadline) {
  api::JoinAnswer out;
  if (rebalancer_.needs_assignment(request.group))
    co_await rebalancer_.assign_and_wait(request.group, id, Rebalancer::Advance::by_own_command,
                                         deadline);
  const state::ConsumerGroup* group = parts_.consumer_group(request.group);
  const state::ConsumerMember* member = group == nullptr ? nullptr : group->find(id);
  if (member != nullptr && member->epoch < group->target_epoch() &&
      member->state != state::MemberState::unrevoked) {
    // A second join moves the member to the new epoch. Its metadata says what it still owns.
    request.member = request.new_member = id;
    request.require_known_member = false;
    auto outcome =
        co_await parts_.proposer.propose(make_perishable(join_command(request)), deadline);
    if (!outcome) {
      out.failure = outcome.error();
      co_return out;
    }
    out.refusal = outcome->refusal;
    if (out.refusal != api::Refusal::none) co_return out;
    group = parts_.consumer_group(request.group);
    member = group == nullptr ? nullptr : group->find(id);
  }
  if (member == nullptr || !member->classic) {
    // It became a classic group meanwhile: joining again says how to go on.
    const bool changed = group == nullptr && parts_.state().groups().find(request.group);
    out.refusal = changed ? api::Refusal::rebalance_in_progress : api::Refusal::unknown_member;
    co_return out;
  }
  out.member = id;
  out.generation = member->epoch;
  out.protocol_type = "consumer";
  if (!member->classic->offers.empty()) out.protocol_name = member->classic->offers.front().name;
  co_return out;
}

api::SyncAnswer MixedGroups::finish_sync(const std::string& id,
                                         const std::string& member_id) const {
  api::SyncAnswer out;
  const state::ConsumerGroup* group = parts_.consumer_group(id);
  const state::ConsumerMember* member = group == nullptr ? nullptr : group->find(member_id);
  if (member == nullptr || !member->classic) {
    out.refusal = api::Refusal::unknown_member;
    return out;
  }
  out.protocol_type = "consumer";
  if (!member->classic->offers.empty()) out.protocol_name = member->classic->offers.front().name;
  out.assignment = state::classic_assignment(parts_.state(), *member);
  return out;
}

api::Refusal MixedGroups::check_heartbeat(const api::MemberId& from) const {
  const state::ConsumerGroup* group = parts_.consumer_group(from.group);
  if (group == nullptr) return api::Refusal::unknown_member;
  return state::check_classic_member(
      *group, state::find_claimed(*group, from.member, from.instance), from.generation, false);
}

rt::Task<bool> MixedGroups::fence_if_late(std::string group, std::string member,
                                          MonoTime deadline) {
  rebalancer_.rebalance_if_due(group);
  co_return co_await rebalancer_.fence_if_late(std::move(group), std::move(member), deadline);
}

}  // namespace weir::engine
