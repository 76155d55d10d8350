#include "engine/groups/offset_expiry.h"

#include <algorithm>

#include "engine/groups/group_clock.h"
#include "engine/limits.h"
#include "state/commands/expire_offsets.h"
#include "state/consumer_groups/consumer_group.h"
#include "state/consumer_groups/embedded.h"
#include "state/groups/classic.h"
#include "state/groups/offset_table.h"
#include "state/limits.h"

namespace weir::engine {

namespace {

constexpr Duration kProofWait = 10s;
/// How far the two clocks may drift apart before neither is believed.
constexpr Duration kClockDriftMax = 10min;
constexpr int kPositionsSeenMax = 1'024;
/// An offset takes less than this in a command; a group counts as so many offsets as its id takes.
constexpr std::size_t kItemBytes = 64;

/// A command is closed when it has so many offsets, and its last group adds at most as many again.
std::size_t offsets_at_once(const Proposer& proposer) {
  return std::min(
      kExpiredOffsetsPerCommandMax,
      (proposer.command_bytes_max() - 2 * state::kGroupTextBytesMax) / (2 * kItemBytes));
}

/// Position and guard are the fold's; see ExpireOffsets.
state::command::ExpireOffsets::ExpiredGroup begin_group(const state::Group& group) {
  state::command::ExpireOffsets::ExpiredGroup out;
  out.group_id = group->id;
  out.guard = expiry_guard(group);
  return out;
}

/// Whether the state tells all topics that the members of a group read.
bool subscriptions_are_known(const state::GroupTable& groups, const state::Group& group) {
  // Expressions are resolved by the assignment.
  if (const state::ConsumerGroup* consumer = group.consumer())
    return consumer->epoch() == consumer->target_epoch();
  if (group->phase != state::GroupPhase::stable || group->protocol_type != "consumer") return false;
  for (const state::Slot slot : group.members)
    for (const api::OfferedProtocol& protocol : groups.member(slot)->protocols)
      if (protocol.name == group->protocol_name && !state::parse_subscription(protocol.metadata))
        return false;
  return true;
}

}  // namespace

OffsetExpiry::OffsetExpiry(Parts parts, const Options& options)
    : parts_(parts),
      options_(options),
      due_(parts.loop.now() + options.offsets_retention_check),
      started_(parts.loop.now()),
      started_wall_(parts.loop.wall_now()) {}

bool OffsetExpiry::clock_is_sane() const {
  const Duration by_wall = (parts_.loop.wall_now().value - started_wall_.value) * 1ms;
  const Duration drift = by_wall - (parts_.loop.now() - started_);
  return drift < kClockDriftMax && drift > -kClockDriftMax;
}

void OffsetExpiry::on_changed(const state::ChangedGroups& changed) {
  const state::GroupTable& table = parts_.follower.state().groups();
  const Position at(parts_.follower.next().value - 1);
  if (changed.all) {
    // Any group may have become empty just now.
    seen_.clear();
    old_before_ = Position(0);
    std::erase_if(emptied_, [&](const auto& item) { return table.find(item.first) == nullptr; });
  }
  for (const std::string& id : changed.groups) {
    const state::Group* group = table.find(id);
    if (group != nullptr && group->consumer() != nullptr && group->empty())
      emptied_.insert_or_assign(id, at);
    else if (group == nullptr || !group->empty())
      emptied_.erase(id);
  }
}

void OffsetExpiry::update_cutoffs() {
  const MonoTime now = parts_.loop.now();
  const Duration retention = options_.offsets_retention;
  if (seen_.empty() || now - seen_.back().first >= retention / kPositionsSeenMax)
    seen_.emplace_back(now, parts_.follower.next());
  for (; !seen_.empty() && now - seen_.front().first >= retention; seen_.pop_front())
    old_before_ = seen_.front().second;

  old_until_ms_ =
      std::min(parts_.follower.state().clock_ms(), parts_.loop.wall_now().value) - retention / 1ms;
  if (clock_is_sane()) return;
  old_until_ms_ = INT64_MIN;
  parts_.logger.warn("clock_has_jumped", {{"effect", "offsets of groups expire later"},
                                          {"remedy", "set the clock right, restart"}});
}

bool OffsetExpiry::is_old(Position at, std::int64_t wall_ms) const {
  if (at < old_before_) return true;
  if (wall_ms > old_until_ms_) return false;
  const std::optional<std::int64_t> folded = parts_.follower.state().folded_by_ms(at);
  if (!folded) return false;
  // A mark may repeat an old reading, and so be too early. That matters only if the writer's clock
  // is behind as well.
  const bool writer_is_behind =
      wall_ms < *folded - 2 * options_.maintenance.clock_interval_idle / 1ms;
  return *folded + (writer_is_behind ? state::kClockStepMaxMs : 0) <= old_until_ms_;
}

bool OffsetExpiry::is_long_empty(const state::Group& group) const {
  const auto emptied = emptied_.find(group->id);
  return is_old(group->phase_since, group->empty_since_ms) &&
         (emptied == emptied_.end() || is_old(emptied->second, group->empty_since_ms));
}

std::vector<OffsetExpiry::Old> OffsetExpiry::old_offsets(const state::Group& group) const {
  const state::State& state = parts_.follower.state();
  const bool has_members = !group.empty();
  // A consumer group that a classic join has converted has no protocol type either.
  const bool simple =
      group.consumer() == nullptr && group->protocol_type.empty() && group->generation == 0;
  if (!has_members && !simple && !is_long_empty(group)) return {};
  if (has_members && !subscriptions_are_known(state.groups(), group)) return {};
  std::set<std::string, std::less<>> read;
  if (has_members && group.consumer() == nullptr) read = topics_read(state.groups(), group);
  const std::size_t at_once = offsets_at_once(parts_.proposer);
  std::vector<Old> old;
  state.offsets().visit(group, [&](const state::GroupOffset& offset) {
    if (old.size() >= at_once || !is_old(offset->committed_at, offset->commit_ms)) return;
    if (has_members) {
      const api::TopicInfo* topic = state.topic(offset.at().topic);
      if (topic == nullptr || read.contains(topic->name)) return;
      if (group.consumer() != nullptr && group.consumer()->subscribes(topic->name)) return;
    }
    old.push_back({offset.at(), offset->committed_at.value});
  });
  return old;
}

rt::Task<void> OffsetExpiry::expire_if_due() {
  if (parts_.loop.now() < due_) co_return;
  due_ = parts_.loop.now() + options_.offsets_retention_check;
  // In an outage the same would be queued again and again.
  if (parts_.proposer.pending() > 0 && parts_.proposer.stalled_for() >= kTroubleShownAfter)
    co_return;
  if (!co_await parts_.follower.barrier(parts_.loop.now() + kProofWait)) co_return;
  update_cutoffs();
  state::command::ExpireOffsets command;
  const std::size_t at_once = offsets_at_once(parts_.proposer);
  std::size_t count = 0;
  parts_.follower.state().groups().visit("", [&](const state::Group& group) {
    if (!is_preferred(parts_.follower.state(), parts_.proposer.incarnation(), group->id))
      return true;
    const std::vector<Old> old = old_offsets(group);
    const bool over = group.empty() && group.members.empty() && group.offset_count == 0;
    if (old.empty() && !over) return true;
    auto expired = begin_group(group);
    for (const Old& offset : old)
      expired.offsets.push_back({offset.at.topic, offset.at.partition.value, offset.committed_at});
    command.groups.push_back(std::move(expired));
    count += old.size() + 1 + group->id.size() / kItemBytes;
    // What is left comes with the next look.
    return count < at_once;
  });
  if (!command.groups.empty()) parts_.proposer.submit(make_proposal(command), nullptr);
  if (count >= at_once) due_ = parts_.loop.now() + 1s;
}

}  // namespace weir::engine
