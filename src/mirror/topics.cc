#include "mirror/topics.h"

#include <algorithm>

#include "base/narrow.h"
#include "base/units.h"

namespace weir::mirror {
namespace {

/// Whether a config would make the target change or refuse the timestamps of old records.
bool harms_timestamps(const std::string& name, const std::string& value) {
  return (name == "message.timestamp.type" && value != "CreateTime") ||
         name == "message.timestamp.before.max.ms" || name == "message.timestamp.difference.max.ms";
}

/// A negative limit means none, and so does one that the cluster does not tell.
std::int64_t limit_in(const TopicConfigs& configs, const std::string& name) {
  const std::int64_t value = parse_integer(value_of(configs, name)).value_or(-1);
  return value < 0 ? INT64_MAX : value;
}

}  // namespace

rt::Task<Result<void>> Topics::refresh() {
  Result<TopicShapes> source = co_await copy_.source.topics(copy_.options.topics);
  if (!source) co_return std::unexpected(source.error());
  std::erase_if(*source,
                [&](const auto& each) { return !copy_.options.topics.has_topic(each.first); });
  Result<TopicShapes> target = co_await copy_.target.topics(copy_.options.topics);
  if (!target) co_return std::unexpected(target.error());
  Result<std::vector<Topic>> topics = co_await describe(*source);
  if (!topics) co_return std::unexpected(topics.error());
  refused_.clear();
  std::vector<Topic*> missing;
  bool asked = false;
  for (Topic& topic : *topics) {
    const auto theirs = target->find(topic.name);
    if (theirs != target->end() && theirs->second.partitions >= topic.partitions) continue;
    asked = true;
    if (theirs == target->end())
      missing.push_back(&topic);
    else
      WEIR_CO_TRY(co_await grow(topic));
  }
  WEIR_CO_TRY(co_await create(std::move(missing)));
  if (asked) target = co_await copy_.target.topics(copy_.options.topics);
  if (!target) co_return std::unexpected(target.error());
  std::vector<const Topic*> changed;
  for (const Topic& topic : *topics) {
    const auto before = copied_.find(topic.name);
    if (target->contains(topic.name) && (before == copied_.end() || before->second != topic.wanted))
      changed.push_back(&topic);
  }
  WEIR_CO_TRY(co_await configure(std::move(changed)));
  admit(*source, *target);
  co_return Result<void>();
}

rt::Task<Result<std::vector<Topics::Topic>>> Topics::describe(const TopicShapes& source) {
  std::vector<std::string> names;
  names.reserve(source.size());
  for (const auto& [name, shape] : source) names.push_back(name);
  auto configs = co_await copy_.source.configs(names);
  if (!configs) co_return std::unexpected(configs.error());
  std::vector<Topic> topics;
  for (std::size_t i = 0; i < names.size(); ++i) {
    Topic& topic = topics.emplace_back(Topic{names[i], source.at(names[i]).partitions});
    Result<TopicConfigs>& found = (*configs)[i];
    if (!found) {
      copy_.note("the source does not tell the configs of some topics, so these are not copied: " +
                 found.error().message);
      if (copied_.contains(topic.name)) topic.wanted = copied_[topic.name];
      continue;
    }
    topic.configs = std::move(*found);
    for (const auto& [name, config] : topic.configs) {
      if (config.is_default || !config.value) continue;
      if (!harms_timestamps(name, *config.value))
        topic.wanted[name] = *config.value;
      else
        copy_.note("topic " + topic.name + ": " + name + "=" + *config.value +
                   " is not copied, so that records keep their timestamps; set it after the move");
    }
  }
  co_return topics;
}

rt::Task<Result<void>> Topics::create(std::vector<Topic*> missing) {
  client::AdminClient admin(copy_.target.cluster);
  while (!missing.empty()) {
    std::map<std::string, Topic*> asked;
    std::vector<client::NewTopic> request;
    for (std::int64_t partitions = 0; !missing.empty() && asked.size() < kTopicsPerRequestMax &&
                                      partitions < kNewPartitionsPerRequestMax;
         missing.pop_back()) {
      Topic& topic = *missing.back();
      asked[topic.name] = &topic;
      partitions += topic.partitions;
      request.push_back({.name = topic.name, .partitions = topic.partitions});
      if (!bare_.contains(topic.name))
        request.back().configs.assign(topic.wanted.begin(), topic.wanted.end());
    }
    const auto made = co_await admin.create_topics(std::move(request),
                                                   copy_.loop().now() + client::kRequestTimeout);
    if (!made) co_return copy_.target.blame(made.error());
    for (const auto& [name, error] : *made) {
      if (!asked.contains(name)) continue;
      copied_.erase(name);
      if (!error || error->is(ErrorCode::already_exists)) continue;
      if (is_momentary(*error)) co_return copy_.target.blame(*error);
      if (!asked[name]->wanted.empty() && bare_.insert(name).second) {
        missing.push_back(asked[name]);
        continue;
      }
      refused_.insert(name);
      copy_.note("the target refuses to create topic " + name + ": " + error->message);
    }
  }
  co_return Result<void>();
}

rt::Task<Result<void>> Topics::grow(const Topic& topic) {
  client::AdminClient admin(copy_.target.cluster);
  const Result<void> grown =
      co_await admin.grow_topic(topic.name, topic.partitions, copy_.target.deadline());
  if (grown) co_return grown;
  if (is_momentary(grown.error())) co_return copy_.target.blame(grown.error());
  refused_.insert(topic.name);
  copy_.note("the target refuses to give topic " + topic.name + " " +
             std::to_string(topic.partitions) + " partitions: " + grown.error().message);
  co_return Result<void>();
}

rt::Task<Result<void>> Topics::configure(std::vector<const Topic*> changed) {
  std::vector<std::string> names;
  names.reserve(changed.size());
  for (const Topic* topic : changed) names.push_back(topic->name);
  auto configs = co_await copy_.target.configs(std::move(names));
  if (!configs) co_return std::unexpected(configs.error());
  for (std::size_t i = 0; i < changed.size(); ++i)
    WEIR_CO_TRY(co_await configure(*changed[i], std::move((*configs)[i]).value_or(TopicConfigs())));
  co_return Result<void>();
}

rt::Task<Result<void>> Topics::configure(const Topic& topic, TopicConfigs theirs) {
  const bool is_first = !copied_.contains(topic.name);
  Settings before = is_first ? Settings() : copied_[topic.name];
  std::vector<client::ConfigChange> changes;
  for (const auto& [name, value] : topic.wanted) {
    const bool is_set = theirs.contains(name) && !theirs[name].is_default;
    const bool is_unchanged = before.contains(name) && before[name] == value;
    if (is_unchanged || (is_set && value_of(theirs, name) == value)) continue;
    if (is_first && is_set && !bare_.contains(topic.name))
      copy_.note("topic " + topic.name + " keeps " + name + "=" + value_of(theirs, name) +
                 " on the target; the source has " + value);
    else
      changes.emplace_back(name, value);
  }
  for (const auto& [name, value] : before)
    if (!topic.wanted.contains(name)) changes.emplace_back(name, std::nullopt);
  if (value_of(theirs, "message.timestamp.type") == "LogAppendTime" &&
      theirs["message.timestamp.type"].is_default)
    changes.emplace_back("message.timestamp.type", "CreateTime");
  for (std::size_t i = 0; i < changes.size(); ++i) {
    const client::ConfigChange change = changes[i];
    const Result<bool> taken = co_await alter(topic, change);
    if (!taken) co_return std::unexpected(taken.error());
    if (*taken) theirs[change.first].value = change.second;
    // Without compaction, only keeping everything keeps the last record of each key.
    if (!*taken && change == client::ConfigChange("cleanup.policy", "compact") &&
        bare_.contains(topic.name))
      changes.insert(changes.end(), {{"retention.ms", "-1"}, {"retention.bytes", "-1"}});
  }
  compare_defaults(topic, theirs);
  batch_bytes_max_[topic.name] = narrow<std::size_t>(
      std::min<std::int64_t>(limit_in(theirs, "max.message.bytes"), kBatchBytesMax));
  copied_[topic.name] = topic.wanted;
  bare_.erase(topic.name);
  co_return Result<void>();
}

rt::Task<Result<bool>> Topics::alter(const Topic& topic, client::ConfigChange change) {
  client::AdminClient admin(copy_.target.cluster);
  const Result<void> altered =
      co_await admin.alter_configs({.name = topic.name}, {change}, copy_.target.deadline());
  if (altered) co_return true;
  if (is_momentary(altered.error())) co_return copy_.target.blame(altered.error());
  copy_.note("topic " + topic.name + ": the target refuses " + change.first + "=" +
             change.second.value_or("its default") + ": " + altered.error().message);
  co_return false;
}

/// The defaults of two clusters may differ in ways that cost records or their timestamps.
void Topics::compare_defaults(const Topic& topic, const TopicConfigs& theirs) {
  if (value_of(theirs, "message.timestamp.type") == "LogAppendTime")
    copy_.note("topic " + topic.name +
               " has message.timestamp.type=LogAppendTime on the target, so the copies get new "
               "timestamps");
  only_compacted_.erase(topic.name);
  if (value_of(theirs, "cleanup.policy") == "compact") {
    only_compacted_.insert(topic.name);
    return;
  }
  const bool keeps_all = value_of(topic.configs, "cleanup.policy") == "compact";
  std::string limits;
  std::string remedy;
  for (const std::string name : {"retention.ms", "retention.bytes"}) {
    const std::int64_t ours = keeps_all ? INT64_MAX : limit_in(topic.configs, name);
    if (!topic.configs.contains(name) || limit_in(theirs, name) >= ours) continue;
    limits.append(limits.empty() ? "" : " and ").append(name + "=" + value_of(theirs, name));
    remedy.append(" --config " + name + "=" + std::to_string(ours == INT64_MAX ? -1 : ours));
  }
  if (!limits.empty())
    copy_.note("topic " + topic.name + " has a shorter retention on the target (" + limits +
               "), which matters once a partition reaches that limit; to keep as much as the "
               "source, run `weir topic alter " +
               topic.name + remedy + "` on the target");
}

void Topics::admit(const TopicShapes& source, const TopicShapes& target) {
  for (auto& [at, partition] : copy_.partitions) {
    if (!partition.present || (source.contains(at.topic) && target.contains(at.topic))) continue;
    if (!source.contains(at.topic))
      copy_.note("topic " + at.topic + " is gone from the source; the target keeps its copy");
    partition.present = false;
    copy_.rewind(partition);
  }
  copy_.status.topics = source.size();
  for (const auto& [name, ours] : source) {
    const TopicShape theirs = target.contains(name) ? target.at(name) : TopicShape();
    if (theirs.partitions < ours.partitions && !refused_.contains(name))
      copy_.hold_up(
          copy_.target.blame({ErrorCode::unavailable, "topic " + name + " is not ready"}).error());
    if (theirs.partitions > ours.partitions)
      copy_.note("topic " + name +
                 " has more partitions on the target, so producers will place keys differently");
    for (std::int32_t index = 0; index < std::min(ours.partitions, theirs.partitions); ++index) {
      Partition& partition = copy_.partition({name, PartitionIndex(index)});
      if (partition.present && partition.source_topic == ours.id &&
          partition.target_topic == theirs.id)
        continue;
      partition.source_topic = ours.id;
      partition.target_topic = theirs.id;
      partition.present = true;
      partition.begun = partition.stopped = false;
      partition.goal.reset();
      partition.batch_bytes_max = batch_bytes_max_[name];
      copy_.rewind(partition);
    }
  }
}

}  // namespace weir::mirror
