#include "engine/cluster/topic_admin.h"

#include <algorithm>
#include <utility>

#include "engine/limits.h"
#include "engine/log/outcomes.h"
#include "state/commands/advance_start.h"
#include "state/commands/alter_configs.h"
#include "state/commands/create_partitions.h"
#include "state/commands/create_topics.h"
#include "state/commands/delete_topics.h"

namespace weir::engine {

namespace {

void ignore(api::Outcome&, std::int64_t) {}

/// Proposes `items`, which `fill` adds one by one, as commands of at most kTopicsPerCommandMax
/// items that fit the log, and gives each its outcome. All arguments belong to the
/// awaiting coroutine.
template <class Command, class Item, class Out, class Fill, class OnValue>
rt::Task<void> propose_all(Proposer& proposer, std::vector<Item>& items, std::vector<Out>& outcomes,
                           MonoTime deadline, Fill fill, OnValue on_value) {
  std::size_t count_max = kTopicsPerCommandMax;
  for (std::size_t first = 0; first < items.size();) {
    const std::size_t count = std::min(count_max, items.size() - first);
    Command command;
    for (std::size_t i = first; i < first + count; ++i) fill(command, items[i], outcomes[i]);
    Proposal proposal = make_proposal(std::exchange(command, {}));
    if (proposal.body.size() > proposer.command_bytes_max() && count > 1) {
      count_max = count / 2;
      continue;
    }
    auto outcome = co_await proposer.propose(std::move(proposal), deadline);
    for (std::size_t i = 0; i < count; ++i) {
      Out& out = outcomes[first + i];
      static_cast<api::Outcome&>(out) = item_outcome(outcome, i);
      if (outcome && outcome->refusal == api::Refusal::none && i < outcome->items.size())
        on_value(out, outcome->items[i].value);
    }
    first += count;
    count_max = std::min(count_max * 2, kTopicsPerCommandMax);
  }
}

}  // namespace

rt::Task<std::vector<api::CreateTopicOutcome>> TopicAdmin::create_topics(
    std::vector<api::NewTopic> topics, MonoTime deadline) {
  std::vector<api::CreateTopicOutcome> outcomes(topics.size());
  auto fill = [this](state::command::CreateTopics& command, const api::NewTopic& topic,
                     api::CreateTopicOutcome& outcome) {
    auto& out = command.topics.emplace_back();
    out.name = topic.name;
    out.topic_id = outcome.id = random_.id128<TopicId>();
    out.partitions = topic.partitions;
    out.replication_factor = topic.replication_factor;
    for (const auto& [key, value] : topic.configs) out.configs.push_back({key, value});
  };
  co_await propose_all<state::command::CreateTopics>(proposer_, topics, outcomes, deadline, fill,
                                                     ignore);
  co_return outcomes;
}

rt::Task<std::vector<api::Outcome>> TopicAdmin::delete_topics(std::vector<TopicId> topics,
                                                              MonoTime deadline) {
  std::vector<api::Outcome> outcomes(topics.size());
  auto fill = [](state::command::DeleteTopics& command, TopicId id, api::Outcome&) {
    command.topic_ids.push_back(id);
  };
  co_await propose_all<state::command::DeleteTopics>(proposer_, topics, outcomes, deadline, fill,
                                                     ignore);
  co_return outcomes;
}

rt::Task<std::vector<api::Outcome>> TopicAdmin::create_partitions(
    std::vector<api::GrowTopic> topics, MonoTime deadline) {
  std::vector<api::Outcome> outcomes(topics.size());
  auto fill = [](state::command::CreatePartitions& command, const api::GrowTopic& topic,
                 api::Outcome&) {
    auto& out = command.topics.emplace_back();
    out.topic_id = topic.id;
    out.partitions = topic.partitions;
  };
  co_await propose_all<state::command::CreatePartitions>(proposer_, topics, outcomes, deadline,
                                                         fill, ignore);
  co_return outcomes;
}

rt::Task<std::vector<api::Outcome>> TopicAdmin::alter_configs(std::vector<api::AlterConfig> changes,
                                                              MonoTime deadline) {
  std::vector<api::Outcome> outcomes(changes.size());
  auto fill = [](state::command::AlterConfigs& command, const api::AlterConfig& change,
                 api::Outcome&) {
    auto& out = command.resources.emplace_back();
    out.resource_type = static_cast<std::int8_t>(change.resource);
    out.resource_name = change.name;
    out.guard_version = change.guard_version;
    for (const auto& [key, value] : change.changes) out.changes.push_back({key, value});
  };
  co_await propose_all<state::command::AlterConfigs>(proposer_, changes, outcomes, deadline, fill,
                                                     ignore);
  co_return outcomes;
}

rt::Task<std::vector<api::DeleteRecordsOutcome>> TopicAdmin::delete_records(
    std::vector<api::DeleteRecordsItem> items, MonoTime deadline) {
  std::vector<api::DeleteRecordsOutcome> outcomes(items.size());
  // "Up to the high watermark" means the one that is true now, not the one that this broker happens
  // to have folded.
  auto proved = co_await follower_.barrier(deadline);
  if (!proved) {
    for (api::DeleteRecordsOutcome& outcome : outcomes) outcome.failure = proved.error();
    co_return outcomes;
  }
  auto fill = [this](state::command::AdvanceStart& command, const api::DeleteRecordsItem& item,
                     api::DeleteRecordsOutcome&) {
    auto info = follower_.state().partition(item.at);
    auto& out = command.partitions.emplace_back();
    out.topic_id = item.at.topic;
    out.partition = item.at.partition.value;
    out.start_offset = item.before.value >= 0 || !info ? item.before.value : info->end.value;
  };
  auto note_start = [](api::DeleteRecordsOutcome& out, std::int64_t start) {
    out.log_start = Offset(start);
  };
  co_await propose_all<state::command::AdvanceStart>(proposer_, items, outcomes, deadline, fill,
                                                     note_start);
  co_return outcomes;
}

}  // namespace weir::engine
