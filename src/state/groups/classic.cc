#include "state/groups/classic.h"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "state/consumer_groups/embedded.h"

namespace weir::state {
namespace {

/// Returns the smallest id among the members that are not pending, or only among those that have
/// joined. The order of a group's list is not the same on every broker.
std::string first_member(const GroupTable& groups, const Group& unit, bool only_joined) {
  std::string_view first;
  for (Slot slot : unit.members) {
    const GroupMember& member = groups.member(slot);
    if (member.pending() || (only_joined && !member.joined())) continue;
    if (first.empty() || member->id < first) first = member->id;
  }
  return std::string(first);
}

/// The leader stays if it has joined.
void elect_leader(FoldContext& context, Slot group) {
  GroupTable& groups = context.tables.groups;
  const Group& unit = groups.group(group);
  const GroupMember* leader = groups.find_member(unit, unit->leader);
  if (leader != nullptr && leader->joined()) return;
  const std::string id = first_member(groups, unit, true);
  if (id.empty()) return;
  groups.edit(context.ledger(), group, [&](GroupValues& values) { values.leader = id; });
}

}  // namespace

std::int32_t next_generation(std::int32_t generation) {
  return generation == std::numeric_limits<std::int32_t>::max() ? 1 : generation + 1;
}

void rebalance(FoldContext& context, Slot group, std::int32_t initial_delay_ms) {
  GroupTable& groups = context.tables.groups;
  const GroupPhase phase = groups.group(group)->phase;
  if (phase != GroupPhase::preparing) {
    groups.edit(context.ledger(), group, [&](GroupValues& values) {
      values.phase = GroupPhase::preparing;
      values.phase_since = context.position();
      values.initial_delay_ms = phase == GroupPhase::empty ? initial_delay_ms : 0;
    });
  }
  maybe_complete_join(context, group);
}

void maybe_complete_join(FoldContext& context, Slot group) {
  const Group& unit = context.tables.groups.group(group);
  if (unit->phase != GroupPhase::preparing || unit->initial_delay_ms > 0) return;
  if (unit.counts.pending == 0 && unit.counts.joined == unit.counts.members)
    complete_join(context, group);
}

void complete_join(FoldContext& context, Slot group) {
  GroupTable& groups = context.tables.groups;
  Ledger& ledger = context.ledger();
  const Group& unit = groups.group(group);
  for (Slot slot : std::vector<Slot>(unit.members)) {
    const GroupMember& member = groups.member(slot);
    if (!member.joined() && !member.pending() && !member->instance) drop_member(context, slot);
  }
  if (unit.counts.members > 0 && unit.counts.joined == 0) {
    // Only absent static members remain. The group waits until they return or their sessions
    // expire.
    groups.edit(ledger, group, [&](GroupValues& values) {
      values.phase_since = context.position();
      values.initial_delay_ms = 0;
    });
    return;
  }
  elect_leader(context, group);
  const bool empty = unit.counts.members == 0;
  const std::string protocol = empty ? std::string() : chosen_protocol(groups, unit);
  groups.edit(ledger, group, [&](GroupValues& values) {
    values.generation = next_generation(values.generation);
    values.phase = empty ? GroupPhase::empty : GroupPhase::completing;
    values.phase_since = context.position();
    values.initial_delay_ms = 0;
    values.protocol_name = protocol;
    if (!empty) return;
    values.leader.clear();
    values.empty_since_ms = context.entry.header.wall.value;
  });
  for (Slot slot : std::vector<Slot>(unit.members)) {
    if (groups.member(slot).pending()) continue;
    if (groups.member(slot).joined()) groups.set_last_sign(ledger, slot, context.position());
    groups.set_progress(ledger, slot, false, false);
  }
}

void drop_member(FoldContext& context, Slot member) {
  GroupTable& groups = context.tables.groups;
  const Slot group = groups.member(member).group;
  const bool led = groups.group(group)->leader == groups.member(member)->id;
  groups.remove_member(context.ledger(), member);
  if (!led) return;
  const std::string id = first_member(groups, groups.group(group), false);
  groups.edit(context.ledger(), group, [&](GroupValues& values) { values.leader = id; });
}

void rebalance_after_removal(FoldContext& context, Slot group) {
  switch (context.tables.groups.group(group)->phase) {
    case GroupPhase::empty: return;
    case GroupPhase::preparing: return maybe_complete_join(context, group);
    case GroupPhase::completing:
    case GroupPhase::stable: return rebalance(context, group);
  }
}

ClaimedMember find_claimed(const GroupTable& groups, const MemberClaim& claim) {
  if (claim.group == kNoSlot) return {api::Refusal::unknown_member, kNoSlot};
  if (claim.instance) {
    const Slot slot = groups.find_instance(claim.group, *claim.instance);
    if (slot == kNoSlot) return {api::Refusal::unknown_member, kNoSlot};
    if (groups.member(slot)->id != claim.id) return {api::Refusal::fenced_instance, kNoSlot};
    return {api::Refusal::none, slot};
  }
  const Slot slot = groups.find_member(claim.group, claim.id);
  if (slot == kNoSlot || groups.member(slot).pending())
    return {api::Refusal::unknown_member, kNoSlot};
  return {api::Refusal::none, slot};
}

api::Refusal check_member(const GroupTable& groups, const MemberClaim& claim,
                          std::int32_t generation) {
  const ClaimedMember found = find_claimed(groups, claim);
  if (found.refusal != api::Refusal::none) return found.refusal;
  return groups.group(claim.group)->generation == generation ? api::Refusal::none
                                                             : api::Refusal::illegal_generation;
}

bool shares_protocol(const Group& group, std::string_view type,
                     const std::vector<std::string_view>& offered) {
  if (type.empty() || offered.empty()) return false;
  if (group.counts.members == 0) return true;
  if (group->protocol_type != type) return false;
  return std::ranges::any_of(offered, [&](std::string_view name) {
    const auto at = group.offers.find(name);
    return at != group.offers.end() && at->second == group.counts.members;
  });
}

std::string chosen_protocol(const GroupTable& groups, const Group& group) {
  std::map<std::string_view, std::uint32_t> votes;
  for (Slot slot : group.members) {
    for (const api::OfferedProtocol& protocol : groups.member(slot)->protocols) {
      const auto at = group.offers.find(protocol.name);
      if (at == group.offers.end() || at->second != group.counts.members) continue;
      ++votes[at->first];
      break;
    }
  }
  const auto best =
      std::ranges::max_element(votes, {}, [](const auto& vote) { return vote.second; });
  return best == votes.end() ? std::string() : std::string(best->first);
}

std::set<std::string, std::less<>> topics_read(const GroupTable& groups, const Group& group) {
  std::set<std::string, std::less<>> topics;
  if (group->protocol_type != "consumer") return topics;
  for (Slot slot : group.members) {
    // Before the first choice of a protocol any one will do: they name the same topics.
    for (const api::OfferedProtocol& protocol : groups.member(slot)->protocols) {
      if (!group->protocol_name.empty() && protocol.name != group->protocol_name) continue;
      for (std::string& topic : subscribed_topics(protocol.metadata))
        topics.insert(std::move(topic));
      break;
    }
  }
  return topics;
}

}  // namespace weir::state
