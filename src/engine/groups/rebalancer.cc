#include "engine/groups/rebalancer.h"

#include <algorithm>

#include "engine/groups/consumer_assignment.h"
#include "engine/limits.h"
#include "state/commands/downgrade_consumer_group.h"
#include "state/commands/fence_consumer_member.h"
#include "state/commands/kind.h"

namespace weir::engine {

namespace {

constexpr Duration kProposeWait = 10s;

}  // namespace

Rebalancer::Work& Rebalancer::work_of(const std::string& group) {
  if (works_.size() >= kGroupWorksMax && !works_.contains(group))
    std::erase_if(works_, [](const auto& item) { return !item.second.assigning; });
  return works_[group];
}

void Rebalancer::note_settings(const std::string& group,
                               const api::ConsumerGroupSettings& settings) {
  work_of(group).settings = settings;
}

void Rebalancer::rebalance_if_due(const std::string& id) {
  Work& work = work_of(id);
  maybe_downgrade(id, work);
  if (!work.downgrading && needs_assignment(id, work)) start_assigning(id, work);
}

bool Rebalancer::is_too_large(const std::string& id) const {
  const state::ConsumerGroup* group = parts_.consumer_group(id);
  const auto work = works_.find(id);
  return group != nullptr && work != works_.end() &&
         work->second.too_large == std::pair(group->epoch(), topics_version_);
}

bool Rebalancer::needs_assignment(const std::string& id, const Work& work) const {
  const state::ConsumerGroup* group = parts_.consumer_group(id);
  if (group == nullptr || group->members().empty() || is_too_large(id)) return false;
  return group->epoch() > group->target_epoch() || work.checked != topics_version_;
}

void Rebalancer::start_assigning(const std::string& group, Work& work) {
  if (work.assigning || stopping_) return;
  work.assigning = true;
  scope_.spawn(assign(group));
}

rt::Task<void> Rebalancer::assign(std::string id) {
  for (int tries = 0; tries < kAssignTriesMax && !stopping_; ++tries) {
    Work& work = works_.at(id);
    const state::ConsumerGroup* group = parts_.consumer_group(id);
    if (group == nullptr || !needs_assignment(id, work)) break;
    api::ConsumerGroupSettings settings = work.settings.value_or(api::ConsumerGroupSettings());
    MonoTime due = work.last_assigned + std::chrono::milliseconds(settings.assignment_interval_ms);
    if (group->target_epoch() != 0 && work.last_assigned != MonoTime{} && parts_.loop.now() < due) {
      // Members that join meanwhile are included in this assignment.
      while (!stopping_ && parts_.loop.now() < due) co_await changed_.wait_until(due);
      continue;
    }
    std::uint64_t version = topics_version_;
    const state::State& state = parts_.state();
    auto command = plan_assignment(state, *state.groups().find(id), settings.default_assignor);
    if (!command) {
      work.checked = version;
      break;
    }
    work.named = std::exchange(work.waiting, {});
    command->advance.assign(work.named.begin(), work.named.end());
    auto outcome = co_await parts_.proposer.propose(make_perishable(*command),
                                                    parts_.loop.now() + kProposeWait);
    if (!outcome && outcome.error().is(ErrorCode::too_large)) {
      works_.at(id).too_large = {command->group_epoch, version};
      parts_.logger.error("group_not_assigned", {{"group", id}, {"error", kAssignmentTooLarge}});
    }
    std::set<std::string> named = std::exchange(works_.at(id).named, {});
    if (!outcome) break;
    if (outcome->refusal != api::Refusal::none) {
      // Others were faster, or the group has changed: look again.
      works_.at(id).waiting.merge(named);
      continue;
    }
    works_.at(id).last_assigned = parts_.loop.now();
    works_.at(id).checked = version;
    changed_.notify_all();
  }
  works_.at(id).assigning = false;
  works_.at(id).waiting.clear();
  changed_.notify_all();
}

rt::Task<bool> Rebalancer::assign_and_wait(std::string id, std::string member, Advance advance,
                                           MonoTime deadline) {
  const bool queued = advance == Advance::with_assignment;
  if (queued) work_of(id).waiting.insert(member);
  start_assigning(id, work_of(id));
  MonoTime enough = std::min(deadline, parts_.loop.now() + kAssignWaitMax);
  while (!stopping_) {
    const state::ConsumerGroup* group = parts_.consumer_group(id);
    auto work = works_.find(id);
    if (group == nullptr || work == works_.end()) co_return true;
    // Once a command names the member, only the command's fate says at which epoch it is.
    bool named = queued && work->second.named.contains(member);
    // It has been moved, and does not wait for what others have made due since.
    if (queued && !named && !work->second.waiting.contains(member)) co_return true;
    bool ready = group->epoch() == group->target_epoch() && work->second.checked == topics_version_;
    bool over =
        ready || !work->second.assigning || parts_.loop.now() >= (named ? deadline : enough);
    if (over) {
      work->second.waiting.erase(member);
      work->second.named.erase(member);
      co_return ready || !work->second.assigning || !named;
    }
    co_await changed_.wait_until(named ? deadline : enough);
  }
  co_return false;
}

rt::Task<bool> Rebalancer::fence_if_late(std::string group, std::string id, MonoTime deadline) {
  auto work = works_.find(group);
  const state::ConsumerGroup* found = parts_.consumer_group(group);
  const state::ConsumerMember* member = found == nullptr ? nullptr : found->find(id);
  if (work == works_.end() || member == nullptr) co_return false;
  bool late = member->state == state::MemberState::unrevoked ||
              (member->classic && member->epoch < found->target_epoch());
  if (!late) {
    work->second.late.erase(id);
    co_return false;
  }
  // A member that left while it was late never comes back to clear its entry.
  if (work->second.late.size() > found->members().size())
    std::erase_if(work->second.late,
                  [&](const auto& item) { return found->find(item.first) == nullptr; });
  MonoTime now = parts_.loop.now();
  auto [since, fresh] = work->second.late.try_emplace(id, member->epoch, now);
  if (since->second.first != member->epoch) since->second = {member->epoch, now};
  if (member->rebalance_timeout_ms < 0 ||
      now - since->second.second < std::chrono::milliseconds(member->rebalance_timeout_ms))
    co_return false;
  work->second.late.erase(id);
  state::command::FenceConsumerMember command;
  command.group_id = group;
  command.member_id = id;
  command.member_epoch = member->epoch;
  parts_.logger.info("fencing_group_member", {{"group", group}, {"member", id}});
  auto outcome = co_await parts_.proposer.propose(make_proposal(command), deadline);
  co_return outcome.has_value() && outcome->refusal == api::Refusal::none;
}

/// A broker knows the policy only after a member of the consumer protocol has talked to it.
void Rebalancer::maybe_downgrade(const std::string& id, Work& work) {
  const state::ConsumerGroup* group = parts_.consumer_group(id);
  bool allowed = work.settings && work.settings->may_downgrade;
  if (group == nullptr || !allowed || !group->all_classic() || stopping_ || work.downgrading)
    return;
  work.downgrading = true;
  scope_.spawn(downgrade(id, group->epoch()));
}

rt::Task<void> Rebalancer::downgrade(std::string id, std::int32_t epoch) {
  state::command::DowngradeConsumerGroup command;
  command.group_id = id;
  command.group_epoch = epoch;
  auto outcome =
      co_await parts_.proposer.propose(make_proposal(command), parts_.loop.now() + kProposeWait);
  if (outcome && outcome->refusal == api::Refusal::none)
    parts_.logger.info("group_downgraded", {{"group", id}});
  auto work = works_.find(id);
  if (work != works_.end()) work->second.downgrading = false;
}

void Rebalancer::on_folded(const state::EntryView& entry) {
  bool groups = false;
  for (const state::CommandGroup& group : entry.groups)
    for (const state::EncodedCommand& command : group.commands) {
      if (state::command::changes_topics(command.type)) ++topics_version_;
      groups = groups || state::command::changes_groups(command.type);
    }
  if (groups) changed_.notify_all();
}

void Rebalancer::reloaded() {
  ++topics_version_;
  changed_.notify_all();
}

void Rebalancer::stop() {
  stopping_ = true;
  changed_.notify_all();
}

}  // namespace weir::engine
