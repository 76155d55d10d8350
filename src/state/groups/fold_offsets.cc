// CommitOffsets, DeleteOffsets, ExpireOffsets and DeleteGroups, for groups of every kind.
//
// Outcomes: CommitOffsets and DeleteOffsets one item per partition, DeleteGroups one per group. A
// commit that is refused as a whole (generation, member) changes nothing. The offsets of a
// commit in a transaction stay pending until that ends.
#include <algorithm>

#include "base/narrow.h"
#include "state/commands/commit_offsets.h"
#include "state/commands/delete_groups.h"
#include "state/commands/delete_offsets.h"
#include "state/commands/expire_offsets.h"
#include "state/fold.h"
#include "state/groups/checks.h"
#include "state/groups/classic.h"
#include "state/groups/hooks.h"
#include "state/groups/offset_room.h"
#include "state/transactions/writes.h"

namespace weir::state {
namespace {

using command::CommitOffsets;

api::Refusal unknown(const Tables& tables, TopicId topic) {
  return tables.topics.find(topic) == nullptr ? api::Refusal::unknown_topic
                                              : api::Refusal::unknown_partition;
}

bool is_transactional(const CommitOffsets& command) { return command.transaction != 0; }

/// Producers from before KIP-447 do not say which member they work for, and every group lets them.
bool is_from_bare_producer(const CommitOffsets& command) {
  return is_transactional(command) && command.generation < 0 && command.member_id.empty() &&
         !command.instance_id;
}

/// A member commits under its generation. A commit without one is accepted only by an empty group.
api::Refusal check_classic(FoldContext& context, Slot group, const CommitOffsets& command) {
  GroupTable& groups = context.tables.groups;
  const Group& unit = groups.group(group);
  if (command.generation < 0 && unit->phase == GroupPhase::empty) return api::Refusal::none;
  if (command.generation < 0 && command.member_id.empty() && !command.instance_id)
    return api::Refusal::unknown_member;
  const MemberClaim claim{group, command.member_id, command.instance_id};
  const api::Refusal refusal = check_member(groups, claim, command.generation);
  if (refusal != api::Refusal::none) return refusal;
  if (unit->phase == GroupPhase::completing && !is_transactional(command))
    return api::Refusal::rebalance_in_progress;
  groups.set_last_sign(context.ledger(), find_claimed(groups, claim).member, context.position());
  return api::Refusal::none;
}

/// Finds the group of a commit. The first commit from outside any group creates it.
Slot group_of(FoldContext& context, const CommitOffsets& command, Verdict& verdict) {
  GroupTable& groups = context.tables.groups;
  const Slot group = groups.find_slot(command.group_id);
  if (group != kNoSlot) return group;
  if (command.generation >= 0) {
    verdict.refuse(api::Refusal::group_not_found);
    return kNoSlot;
  }
  if (!has_room(context.tables, true, command.group_id.size() + 1'024)) {
    verdict.refuse(api::Refusal::limit_reached);
    return kNoSlot;
  }
  GroupValues values;
  values.id = command.group_id;
  values.phase_since = context.position();
  values.empty_since_ms = context.entry.header.wall.value;
  return groups.add(context.ledger(), std::move(values));
}

/// Pending offsets count among the committed ones, so the end of a transaction needs no room.
bool has_room_for(const FoldContext& context, Slot group, const OffsetValues* before,
                  const OffsetValues& values) {
  const Tables& tables = context.tables;
  OffsetDemand demand{.offsets = tables.offsets.count() + tables.pending_offsets.count(),
                      .metadata_bytes_total =
                          tables.offsets.metadata_bytes() + tables.pending_offsets.metadata_bytes(),
                      .group_id_bytes = tables.groups.group(group)->id.size(),
                      .metadata_bytes = values.metadata.size()};
  if (before != nullptr) demand.metadata_bytes_before = before->metadata.size();
  return offset_fits(demand, context.level);
}

api::Refusal commit(FoldContext& context, Slot group, const api::PartitionRef& at,
                    const CommitOffsets::CommittedPartition& partition,
                    const CommitOffsets& command) {
  Tables& tables = context.tables;
  const Slot slot = tables.topics.partition_slot(at);
  if (slot == kNoSlot) return unknown(tables, at.topic);
  OffsetValues values{.offset = partition.offset,
                      .leader_epoch = partition.leader_epoch,
                      .commit_ms = command.commit_ms,
                      .committed_at = context.position(),
                      .metadata = partition.metadata};
  if (is_transactional(command)) {
    const ProducerId producer(command.producer_id);
    const PendingOffset* before = tables.pending_offsets.find(producer, group, slot);
    if (!has_room_for(context, group, before ? &before->values : nullptr, values))
      return api::Refusal::limit_reached;
    tables.pending_offsets.write(context.ledger(),
                                 {.producer = producer,
                                  .at = at,
                                  .values = std::move(values),
                                  .group = group,
                                  .partition = slot,
                                  .group_hash = hash64(weir::as_bytes(command.group_id))});
    return api::Refusal::none;
  }
  const GroupOffset* before = tables.offsets.find(group, slot);
  if (!has_room_for(context, group, before ? &before->values() : nullptr, values))
    return api::Refusal::limit_reached;
  tables.offsets.set(context.ledger(), group, slot, at, std::move(values));
  tables.pending_offsets.forget_writes(context.ledger(), group, slot);
  return api::Refusal::none;
}

void remove_group(FoldContext& context, Slot group) {
  Tables& tables = context.tables;
  tables.groups.drop_classic_members(context.ledger(), group);
  tables.offsets.forget_group(context.ledger(), group);
  tables.pending_offsets.forget_group(context.ledger(), group);
  tables.groups.remove(context.ledger(), group);
}

bool is_vacant(const Group& group) {
  return group.empty() && (group.consumer() != nullptr || group->phase == GroupPhase::empty);
}

}  // namespace

void fold(FoldContext& context, const CommitOffsets& command, Verdict& verdict) {
  if (!well_formed(command)) return verdict.refuse(api::Refusal::malformed);
  if (is_transactional(command)) {
    const api::Refusal refusal = judge_write(context.tables, pair_of(command),
                                             static_cast<std::uint64_t>(command.transaction));
    if (refusal != api::Refusal::none) return verdict.refuse(refusal);
  }
  const Slot group = group_of(context, command, verdict);
  if (group == kNoSlot) return;
  const bool consumer = context.tables.groups.group(group)->kind == api::GroupKind::consumer;
  const bool checked = !is_from_bare_producer(command);
  if (checked && !consumer) {
    const api::Refusal refusal = check_classic(context, group, command);
    if (refusal != api::Refusal::none) return verdict.refuse(refusal);
  }
  if (is_transactional(command)) ensure_open(context, ProducerId(command.producer_id));
  const CommitClaim claim{command.member_id, command.instance_id, command.generation};
  for (const auto& topic : command.topics) {
    for (const auto& partition : topic.partitions) {
      const api::PartitionRef at{topic.topic_id, PartitionIndex(partition.partition)};
      api::Refusal refusal = checked && consumer ? check_consumer_commit(context, group, claim, at)
                                                 : api::Refusal::none;
      if (refusal == api::Refusal::none) refusal = commit(context, group, at, partition, command);
      verdict.item(refusal);
    }
  }
}

void fold(FoldContext& context, const command::DeleteOffsets& command, Verdict& verdict) {
  Tables& tables = context.tables;
  const Slot group = tables.groups.find_slot(command.group_id);
  if (group == kNoSlot) return verdict.refuse(api::Refusal::group_not_found);
  const Group& unit = tables.groups.group(group);
  const bool classic = unit->kind == api::GroupKind::classic;
  if (classic && unit->phase != GroupPhase::empty && unit->protocol_type != "consumer")
    return verdict.refuse(api::Refusal::group_not_empty);
  const auto read =
      classic ? topics_read(tables.groups, unit) : std::set<std::string, std::less<>>();
  for (const auto& topic : command.topics) {
    const Topic* info = tables.topics.find(topic.topic_id);
    const bool in_use =
        classic ? info != nullptr && read.contains(info->info().name)
                : consumer_group_reads(tables, unit, {topic.topic_id, PartitionIndex(0)});
    for (std::int32_t index : topic.partitions) {
      const api::PartitionRef at{topic.topic_id, PartitionIndex(index)};
      const Slot slot = tables.topics.partition_slot(at);
      if (slot == kNoSlot) {
        verdict.item(unknown(tables, at.topic));
      } else if (in_use) {
        verdict.item(api::Refusal::group_reads_topic);
      } else {
        tables.offsets.remove(context.ledger(), group, slot);
        tables.pending_offsets.forget_writes(context.ledger(), group, slot);
        verdict.item(api::Refusal::none);
      }
    }
  }
}

void fold(FoldContext& context, const command::DeleteGroups& command, Verdict& verdict) {
  GroupTable& groups = context.tables.groups;
  for (const std::string& id : command.group_ids) {
    const Slot group = groups.find_slot(id);
    if (group == kNoSlot) {
      verdict.item(api::Refusal::group_not_found);
    } else if (!is_vacant(groups.group(group))) {
      verdict.item(api::Refusal::group_not_empty);
    } else {
      remove_group(context, group);
      verdict.item(api::Refusal::none);
    }
  }
}

void fold(FoldContext& context, const command::ExpireOffsets& command, Verdict& verdict) {
  Tables& tables = context.tables;
  for (const auto& expired : command.groups) {
    const Slot group = tables.groups.find_slot(expired.group_id);
    if (group == kNoSlot) {
      verdict.item(api::Refusal::group_not_found);
      continue;
    }
    if (expiry_guard(tables.groups.group(group)) != expired.guard ||
        tables.pending_offsets.has(group)) {
      verdict.item(api::Refusal::guard_mismatch);
      continue;
    }
    for (const auto& offset : expired.offsets) {
      const Slot slot =
          tables.topics.partition_slot({offset.topic_id, PartitionIndex(offset.partition)});
      if (slot == kNoSlot) continue;
      const GroupOffset* present = tables.offsets.find(group, slot);
      if (present != nullptr && (*present)->committed_at.value == offset.committed_at)
        tables.offsets.remove(context.ledger(), group, slot);
    }
    const Group& unit = tables.groups.group(group);
    const bool over = is_vacant(unit) && unit.members.empty() && unit.offset_count == 0;
    if (over) remove_group(context, group);
    verdict.item(api::Refusal::none, over ? 1 : 0);
  }
}

}  // namespace weir::state
