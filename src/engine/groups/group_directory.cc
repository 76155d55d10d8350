#include "engine/groups/group_directory.h"

#include <algorithm>

#include "engine/log/outcomes.h"
#include "state/commands/delete_groups.h"

namespace weir::engine {

namespace {

api::GroupListing listing_of(const state::Group& group) {
  return {group->id, group->kind, group->protocol_type, state_name(group)};
}

api::DescribedGroup describe_classic(const state::GroupTable& table, const std::string& id) {
  api::DescribedGroup out;
  out.listing.group = id;
  const state::Group* group = table.find(id);
  if (group == nullptr || group->consumer() != nullptr) {
    out.refusal = api::Refusal::group_not_found;
    return out;
  }
  out.listing = listing_of(*group);
  // Like Kafka, we show metadata and assignments only while the group is stable.
  const bool stable = (*group)->phase == state::GroupPhase::stable;
  if (stable) out.protocol_name = (*group)->protocol_name;
  for (state::Slot slot : group->members) {
    const state::GroupMember& member = table.member(slot);
    if (member.pending()) continue;
    api::DescribedMember& shown = out.members.emplace_back();
    shown.id = member->id;
    shown.instance = member->instance;
    shown.client_id = member->client_id;
    shown.client_host = member->client_host;
    if (!stable) continue;
    shown.assignment = member->assignment;
    for (const api::OfferedProtocol& protocol : member->protocols)
      if (protocol.name == (*group)->protocol_name) shown.metadata = protocol.metadata;
  }
  std::ranges::sort(out.members, {}, &api::DescribedMember::id);
  return out;
}

}  // namespace

std::string state_name(const state::Group& group) {
  if (group.consumer() != nullptr) {
    switch (group.consumer()->state()) {
      case state::ConsumerGroupState::empty: return "Empty";
      case state::ConsumerGroupState::assigning: return "Assigning";
      case state::ConsumerGroupState::reconciling: return "Reconciling";
      case state::ConsumerGroupState::stable: return "Stable";
    }
  }
  switch (group->phase) {
    case state::GroupPhase::empty: return "Empty";
    case state::GroupPhase::preparing: return "PreparingRebalance";
    case state::GroupPhase::completing: return "CompletingRebalance";
    case state::GroupPhase::stable: return "Stable";
  }
  return "Unknown";
}

rt::Task<std::vector<api::Outcome>> GroupDirectory::delete_groups(std::vector<std::string> groups,
                                                                  MonoTime deadline) {
  co_await parts_.liveness.expire_silent(groups);
  state::command::DeleteGroups command;
  command.group_ids = std::move(groups);
  const auto outcome = co_await parts_.for_clients.propose(make_perishable(command), deadline);
  co_return item_outcomes(outcome, command.group_ids.size());
}

rt::Task<std::vector<api::DescribedGroup>> GroupDirectory::describe_groups(
    std::vector<std::string> groups, MonoTime deadline) {
  std::vector<api::DescribedGroup> out(groups.size());
  auto proved = co_await parts_.follower.barrier(deadline);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    out[i].listing.group = groups[i];
    if (proved)
      out[i] = describe_classic(parts_.state().groups(), groups[i]);
    else
      out[i].failure = proved.error();
  }
  co_return out;
}

rt::Task<Result<std::vector<api::GroupListing>>> GroupDirectory::list_groups(MonoTime deadline) {
  WEIR_CO_TRY(co_await parts_.follower.barrier(deadline));
  std::vector<api::GroupListing> out;
  parts_.state().groups().visit("", [&](const state::Group& group) {
    out.push_back(listing_of(group));
    return true;
  });
  co_return out;
}

}  // namespace weir::engine
