#include "engine/groups/committed_offsets.h"

#include <algorithm>
#include <map>

#include "engine/groups/group_proposals.h"
#include "engine/limits.h"
#include "engine/log/outcomes.h"
#include "state/commands/commit_offsets.h"
#include "state/commands/delete_offsets.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/groups/hooks.h"
#include "state/groups/offset_table.h"

namespace weir::engine {

namespace {

/// How long a commit waits when the log has taken nothing for longer than it would wait anyway.
constexpr Duration kCommitWaitInOutage = 500ms;

/// Items in the order in which the fold answers them: by topic as they first appear.
std::vector<std::size_t> by_topic(const std::vector<api::PartitionRef>& items) {
  std::map<TopicId, std::size_t> first;
  for (std::size_t i = 0; i < items.size(); ++i) first.try_emplace(items[i].topic, i);
  std::vector<std::size_t> order(items.size());
  for (std::size_t i = 0; i < order.size(); ++i) order[i] = i;
  std::ranges::stable_sort(order, {}, [&](std::size_t i) { return first.at(items[i].topic); });
  return order;
}

/// Returns the outcomes of a command whose items stood in `order`, in the order of the request.
std::vector<api::Outcome> as_requested(const Result<state::CommandOutcome>& command,
                                       const std::vector<std::size_t>& order) {
  std::vector<api::Outcome> outcomes(order.size());
  for (std::size_t i = 0; i < order.size(); ++i) outcomes[order[i]] = item_outcome(command, i);
  return outcomes;
}

api::CommittedOffset committed(const api::PartitionRef& at, const state::GroupOffset& offset) {
  return {.at = at,
          .offset = offset->offset,
          .leader_epoch = offset->leader_epoch,
          .metadata = offset->metadata};
}

}  // namespace

CommittedOffsets::CommittedOffsets(GroupParts parts, const Options& options)
    : parts_(parts),
      commit_gap_max_(std::max(options.commit_gap,
                               options.beat.on ? beat_length_max(options) / 2 : Duration(0))) {}

/// A connection's answers keep their order, so a member's heartbeats wait as long as its commit.
MonoTime CommittedOffsets::commit_deadline(const api::MemberId& from, MonoTime deadline) {
  const std::optional<Duration> session = parts_.liveness.session_timeout(from.group, from.member);
  if (!session) return deadline;
  const Duration paced = commit_gap_max_ * std::ssize(state().brokers());
  const Duration patience = std::max(*session / 3, kTroubleShownAfter + paced);
  const Duration stalled = parts_.proposer.pending() > 0 ? parts_.proposer.stalled_for() : 0s;
  return std::min(deadline,
                  parts_.loop.now() + (stalled < patience ? patience : kCommitWaitInOutage));
}

rt::Task<std::vector<api::Outcome>> CommittedOffsets::commit_in(
    InTransaction transaction, api::MemberId from, std::vector<api::OffsetToCommit> offsets,
    MonoTime deadline) {
  std::vector<api::PartitionRef> items;
  items.reserve(offsets.size());
  for (const api::OffsetToCommit& offset : offsets) items.push_back(offset.at);
  const std::vector<std::size_t> order = by_topic(items);
  // A client that is not a member may commit only to an empty group.
  if (from.generation < 0 && transaction.number == state::kNoTransaction) {
    const rt::Turnstile::Ticket ticket(outsiders_);
    co_await parts_.liveness.expire_silent({from.group});
    co_await ticket.wait_for_turn();
  }
  parts_.liveness.heard(from.group, from.member);
  deadline = commit_deadline(from, deadline);
  state::command::CommitOffsets command;
  command.group_id = std::move(from.group);
  command.member_id = std::move(from.member);
  command.instance_id = std::move(from.instance);
  command.generation = from.generation;
  command.commit_ms = parts_.loop.wall_now().value;
  command.transaction = narrow<std::int64_t>(transaction.number);
  command.producer_id = transaction.pair.id.value;
  command.producer_epoch = transaction.pair.epoch.value;
  for (std::size_t i : order) {
    api::OffsetToCommit& offset = offsets[i];
    if (command.topics.empty() || command.topics.back().topic_id != offset.at.topic)
      command.topics.push_back({offset.at.topic, {}});
    command.topics.back().partitions.push_back({offset.at.partition.value, offset.offset,
                                                offset.leader_epoch, std::move(offset.metadata)});
  }
  co_return as_requested(co_await parts_.for_clients.propose(make_perishable(command), deadline),
                         order);
}

api::FetchedOffsets CommittedOffsets::read_offsets(const api::OffsetsQuery& query) const {
  api::FetchedOffsets out;
  const state::Slot slot = state().groups().find_slot(query.group);
  if (slot == state::kNoSlot) {
    if (!query.partitions) return out;
    for (const api::PartitionRef& at : *query.partitions) out.offsets.push_back({.at = at});
    return out;
  }
  const state::Group& group = state().groups().group(slot);
  if (group.consumer() != nullptr && query.member)
    out.refusal = state::check_consumer_fetch(group, *query.member, query.member_epoch);
  if (!out.ok()) return out;
  if (!query.partitions) {
    state().offsets().visit(group, [&](const state::GroupOffset& offset) {
      out.offsets.push_back(committed(offset.at(), offset));
    });
    std::ranges::sort(out.offsets, {}, &api::CommittedOffset::at);
  } else {
    for (const api::PartitionRef& at : *query.partitions) {
      const state::GroupOffset* offset = state().committed_offset(slot, at);
      out.offsets.push_back(offset == nullptr ? api::CommittedOffset{.at = at}
                                              : committed(at, *offset));
    }
  }
  for (api::CommittedOffset& offset : out.offsets)
    offset.unstable = state().has_pending_offset(slot, offset.at);
  return out;
}

std::size_t CommittedOffsets::offsets_bytes(const api::OffsetsQuery& query) const {
  // Metadata counts twice, because it is in memory in both forms while it is encoded.
  constexpr std::size_t kEach = 2 * sizeof(api::CommittedOffset) + 64;
  std::size_t bytes = query.partitions ? query.partitions->size() * kEach : 0;
  const state::Slot slot = state().groups().find_slot(query.group);
  if (slot == state::kNoSlot) return bytes;
  if (!query.partitions) {
    state().offsets().visit(state().groups().group(slot), [&](const state::GroupOffset& offset) {
      bytes += kEach + 2 * offset->metadata.size();
    });
    return bytes;
  }
  for (const api::PartitionRef& at : *query.partitions) {
    if (const state::GroupOffset* offset = state().committed_offset(slot, at))
      bytes += 2 * (*offset)->metadata.size();
  }
  return bytes;
}

rt::Task<std::vector<api::Outcome>> CommittedOffsets::delete_offsets(
    std::string group, std::vector<api::PartitionRef> partitions, MonoTime deadline) {
  const std::vector<std::size_t> order = by_topic(partitions);
  co_await parts_.liveness.expire_silent({group});
  state::command::DeleteOffsets command;
  command.group_id = std::move(group);
  for (std::size_t i : order) {
    if (command.topics.empty() || command.topics.back().topic_id != partitions[i].topic)
      command.topics.push_back({partitions[i].topic, {}});
    command.topics.back().partitions.push_back(partitions[i].partition.value);
  }
  co_return as_requested(co_await parts_.for_clients.propose(make_perishable(command), deadline),
                         order);
}

}  // namespace weir::engine
