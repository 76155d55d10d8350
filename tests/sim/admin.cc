#include "tests/sim/admin.h"

#include <algorithm>

#include "state/limits.h"
#include "tests/sim/gateway/nats_cluster.h"

namespace weir::sim {

namespace {

constexpr Duration kTimeOut = 4s;

/// The topic of a name, after a barrier.
rt::Task<Result<std::optional<api::TopicInfo>>> find_topic(api::Engine& engine, std::string name) {
  auto proved = co_await engine.barrier(engine.loop().now() + kTimeOut);
  if (!proved) co_return std::unexpected(proved.error());
  const api::TopicInfo* topic = engine.catalog().topic(name);
  co_return topic ? std::optional(*topic) : std::nullopt;
}

rt::Task<api::Outcome> raise_to_newest(api::Engine& engine) {
  const FeatureLevel newest(api::kFeatureLevelNewest);
  // An earlier try may have landed unanswered.
  if (engine.feature_level() == newest) co_return api::Outcome{};
  co_return co_await engine.raise_feature_level(newest, engine.loop().now() + kTimeOut);
}

using Found = Result<std::optional<api::TopicInfo>>;

rt::Task<void> pause(Caller& caller) {
  co_await rt::sleep_for(caller.loop(), between(caller.random(), 20ms, 120ms));
}

/// Draws a new start for a partition that may begin anywhere; now and then it is the end.
Offset draw_start(Checker::Known known, rt::Random& random) {
  if (known.end_min <= known.start_max || random.below(8) == 0) return known.end_min;
  const auto length = static_cast<std::uint64_t>(known.end_min.value - known.start_max.value);
  return Offset(known.start_max.value + static_cast<std::int64_t>(random.below(length / 2 + 1)));
}

}  // namespace

rt::Task<TopicId> create_topic(Caller& caller, api::NewTopic topic) {
  using Outcomes = std::vector<api::CreateTopicOutcome>;
  for (;;) {
    std::size_t broker = caller.any_broker();
    Request<Outcomes> request = [topic](api::Engine& engine) {
      return engine.create_topics({topic}, engine.loop().now() + kTimeOut);
    };
    auto answer = co_await caller.call<Outcomes>(broker, std::move(request), kTimeOut);
    if (answer && answer->front().ok()) co_return answer->front().id;
    if (answer && answer->front().refusal == api::Refusal::topic_exists) {
      Request<Found> look = [name = topic.name](api::Engine& engine) {
        return find_topic(engine, name);
      };
      auto found = co_await caller.call<Found>(broker, std::move(look), kTimeOut);
      if (found && *found && **found) co_return (**found)->id;
    }
    co_await pause(caller);
  }
}

rt::Task<TopicId> await_topic(Caller& caller, std::string name) {
  for (;;) {
    Request<Found> look = [name](api::Engine& engine) { return find_topic(engine, name); };
    auto found = co_await caller.call<Found>(caller.any_broker(), std::move(look), kTimeOut);
    if (found && *found && **found) co_return (**found)->id;
    co_await pause(caller);
  }
}

rt::Task<void> Admin::raise_level() {
  for (;;) {
    Request<api::Outcome> request = [](api::Engine& engine) { return raise_to_newest(engine); };
    auto answer =
        co_await caller_.call<api::Outcome>(caller_.any_broker(), std::move(request), kTimeOut);
    if (answer && answer->ok()) co_return;
    co_await pause(caller_);
  }
}

Checker::Retention Admin::draw_retention() {
  if (!use_retention_) return {};
  switch (caller_.random().below(3)) {
    case 0: return {kRetentionMs, -1};
    case 1: return {-1, caller_.cluster().has_gateways() ? kStreamRetentionBytes : kRetentionBytes};
    default: return {};
  }
}

/// Most topics are compacted; policies change later (change_policy).
api::ConfigMap Admin::draw_policy() {
  rt::Random& random = caller_.random();
  api::ConfigMap configs;
  if (!use_retention_ || caller_.cluster().has_gateways()) return configs;
  constexpr const char* kPolicies[] = {"delete", "compact", "compact", "compact,delete"};
  configs.emplace_back("cleanup.policy", kPolicies[random.below(4)]);
  configs.emplace_back("delete.retention.ms", std::to_string(kDeleteRetentionMs));
  if (random.below(2) == 0)
    configs.emplace_back("min.cleanable.dirty.ratio", "0");
  else
    configs.emplace_back("max.compaction.lag.ms", "1500");
  if (random.below(3) == 0) configs.emplace_back("min.compaction.lag.ms", "1000");
  return configs;
}

rt::Task<void> Admin::create(std::string name, std::int32_t partitions) {
  Checker::Retention retention = draw_retention();
  api::ConfigMap configs;
  if (retention.bytes >= 0)
    configs.emplace_back("retention.bytes", std::to_string(retention.bytes));
  if (retention.ms >= 0) configs.emplace_back("retention.ms", std::to_string(retention.ms));
  for (auto& [key, value] : draw_policy()) configs.emplace_back(key, value);
  std::sort(configs.begin(), configs.end());
  const std::string* policy = api::find_config(configs, "cleanup.policy");
  bool compacts = policy && policy->find("compact") != std::string::npos;
  const TopicId id = co_await create_topic(caller_, {name, partitions, 1, configs});
  Checker& checker = caller_.cluster().checker();
  if (!configs.empty()) checker.set_retention(id, retention);
  // Offsets jump where retention or a foreigner has removed a stream's last messages unread.
  Cluster& cluster = caller_.cluster();
  if (cluster.has_gateways() && (!configs.empty() || cluster.nats()->has_foreigners()))
    checker.allow_gaps(id);
  if (compacts) checker.compaction_asked(id, kDeleteRetentionMs);
  checker.topic_created(id);
  topics_.all.push_back({std::move(name), id, partitions, true});
  ++changes_;
}

KnownTopic* Admin::any_live() {
  std::vector<KnownTopic*> live;
  for (KnownTopic& topic : topics_.all)
    if (topic.live) live.push_back(&topic);
  return live.empty() ? nullptr : live[caller_.random().below(live.size())];
}

rt::Task<void> Admin::remove_topic() {
  std::size_t live = 0;
  for (const KnownTopic& topic : topics_.all) live += topic.live;
  KnownTopic* chosen = any_live();
  if (live < 3 || !chosen) co_return;
  // The first topic of gateways is the one that old gateways write to.
  if (!caller_.cluster().has_gateways() || chosen != &topics_.all.front()) co_await remove(*chosen);
}

rt::Task<void> Admin::make_one_anew() {
  KnownTopic& chosen = *std::find_if(topics_.all.rbegin(), topics_.all.rend(),
                                     [](const KnownTopic& topic) { return topic.live; });
  std::string name = chosen.name;
  co_await remove(chosen);
  co_await create(std::move(name), 2);
}

rt::Task<void> Admin::remove(KnownTopic& topic) {
  TopicId id = topic.id;
  topic.live = false;
  caller_.cluster().checker().topic_deletion_asked(id);
  ++changes_;
  using Outcomes = std::vector<api::Outcome>;
  for (;;) {
    Request<Outcomes> request = [id](api::Engine& engine) {
      return engine.delete_topics({id}, engine.loop().now() + kTimeOut);
    };
    auto answer =
        co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
    if (answer && (answer->front().ok() || answer->front().refusal == api::Refusal::unknown_topic))
      co_return;
    co_await pause(caller_);
  }
}

rt::Task<void> Admin::grow_topic() {
  KnownTopic* chosen = any_live();
  if (!chosen || chosen->partitions >= 6) co_return;
  api::GrowTopic grow{chosen->id, chosen->partitions + 1};
  using Outcomes = std::vector<api::Outcome>;
  for (;;) {
    Request<Outcomes> request = [grow](api::Engine& engine) {
      return engine.create_partitions({grow}, engine.loop().now() + kTimeOut);
    };
    auto answer =
        co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
    // The second try of one that had succeeded is told that there are as many already.
    bool done = answer && (answer->front().ok() ||
                           answer->front().refusal == api::Refusal::invalid_partitions);
    if (done) break;
    if (answer && answer->front().refusal != api::Refusal::none) co_return;
    co_await pause(caller_);
  }
  ++changes_;
  for (KnownTopic& topic : topics_.all)
    if (topic.id == grow.id) topic.partitions = grow.partitions;
}

/// Tried until it is done, for the audit at the end goes by the policy that stands.
rt::Task<void> Admin::change_policy() {
  KnownTopic* chosen = any_live();
  if (!use_retention_ || !chosen || caller_.cluster().has_gateways()) co_return;
  constexpr const char* kPolicies[] = {"delete", "compact", "compact,delete"};
  api::AlterConfig change;
  change.name = chosen->name;
  change.changes.emplace_back("cleanup.policy", kPolicies[caller_.random().below(3)]);
  caller_.cluster().checker().compaction_asked(chosen->id, kDeleteRetentionMs);
  ++changes_;
  using Outcomes = std::vector<api::Outcome>;
  for (;;) {
    Request<Outcomes> request = [change](api::Engine& engine) {
      return engine.alter_configs({change}, engine.loop().now() + kTimeOut);
    };
    auto answer =
        co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
    if (answer && answer->front().ok()) co_return;
    co_await pause(caller_);
  }
}

rt::Task<void> Admin::remove_records() {
  std::vector<PartitionRef> live = topics_.live_partitions();
  if (live.empty()) co_return;
  PartitionRef at = live[caller_.random().below(live.size())];
  Checker& checker = caller_.cluster().checker();
  auto end = static_cast<std::uint64_t>(checker.known(at).end_min.value);
  Offset before(static_cast<std::int64_t>(caller_.random().below(end / 2 + 1)));
  if (caller_.cluster().has_gateways()) before = draw_start(checker.known(at), caller_.random());
  checker.deletion_asked(at, before);
  ++changes_;
  using Outcomes = std::vector<api::DeleteRecordsOutcome>;
  Request<Outcomes> request = [at, before](api::Engine& engine) {
    return engine.delete_records({{at, before}}, engine.loop().now() + kTimeOut);
  };
  // It is tried only once, since nobody depends on whether it happened.
  auto answer = co_await caller_.call<Outcomes>(caller_.any_broker(), std::move(request), kTimeOut);
  if (answer && answer->front().refusal == api::Refusal::offset_out_of_range &&
      topics_.is_live(at.topic))
    checker.report(Violation::stale_refusal, "DeleteRecords before a committed offset is refused");
}

rt::Task<void> Admin::run() {
  rt::Random& random = caller_.random();
  bool raises = caller_.cluster().options().raises_level;
  while (!finishing_) {
    if (raises && random.below(8) == 0) {
      co_await raise_level();
      raises = false;
    }
    if (use_retention_ && random.below(3) == 0) co_await change_policy();
    switch (random.below(5)) {
      case 0:
        co_await create("t" + std::to_string(++next_name_),
                        1 + static_cast<std::int32_t>(random.below(3)));
        break;
      case 1: co_await remove_topic(); break;
      case 2: co_await grow_topic(); break;
      default: co_await remove_records(); break;
    }
    auto wait = Duration(1ms) * static_cast<std::int64_t>(500 + random.below(4'000));
    for (Duration d = 0ms; d < wait && !finishing_; d += 100ms)
      co_await rt::sleep_for(caller_.loop(), 100ms);
    co_await caller_.rest();
  }
  if (raises) co_await raise_level();
  done_ = true;
}

}  // namespace weir::sim
