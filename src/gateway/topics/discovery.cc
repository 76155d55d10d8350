#include "gateway/topics/discovery.h"

#include <algorithm>
#include <utility>

#include "engine/cluster/cluster_core.h"
#include "gateway/limits.h"
#include "gateway/side_by_side.h"
#include "state/topics/configs.h"
#include "state/topics/names.h"

namespace weir::gateway {
namespace {

/// The advisories of one creation or deletion are gathered for this long.
constexpr Duration kGatherPause = 50ms;
constexpr Duration kPauseAfterFailure = 2s;
constexpr Duration kSuspectsWait = 10s;
constexpr Duration kSurveyWait = 60s;
/// The start waits this long for limits to be set, and the rest is set while the gateway serves.
constexpr Duration kBoundingWait = 5s;
/// Streams that are missing for less than this are taken for a deletion that is under way.
constexpr Duration kLackPatience = 15s;
/// A topic that was made anew takes three rounds: to remove it, to add it, and to find it right.
constexpr int kRoundsMax = 6;

api::NewTopic topic_of(const std::string& name, const nats::StreamInfo& first,
                       std::int32_t partitions) {
  Mark mark = mark_of(first);
  if (!mark.creation.is_nil())
    state::apply_config(mark.configs, std::string(kCreationConfig), mark.creation.hex());
  return {name, partitions,
          static_cast<std::int16_t>(std::clamp(first.config.replicas, 1, kReplicasMax)),
          std::move(mark.configs)};
}

}  // namespace

struct Discovery::Changes {
  std::vector<TopicId> removed;
  /// These removed topics have lost their stream 0.
  std::map<TopicId, std::string> vanished;
  std::vector<api::GrowTopic> grown;
  std::vector<api::NewTopic> added;
  /// Each added topic has its look here.
  std::vector<const Look*> looks;
  std::vector<std::string> topics;
};

// --- from looks to commands ---

bool Discovery::has_stayed_short(const Look& look, std::int32_t partitions) {
  Shortage& shortage = shortages_[look.topic];
  if (shortage.partitions != partitions) shortage = {partitions, parts_.loop.now()};
  wake_.notify_all();
  return parts_.loop.now() - shortage.since >= kShrinkPatience;
}

void Discovery::note_lack(const Look& look, const Plan& plan) {
  if (look.known.id.is_nil() || plan.step == Plan::Step::remove ||
      look.streams.contains(look.known.partitions - 1)) {
    lacks_.erase(look.topic);
    return;
  }
  Lack& lack = lacks_.try_emplace(look.topic, Lack{parts_.loop.now()}).first->second;
  if (parts_.loop.now() - lack.since < kLackPatience || std::exchange(lack.told, true)) return;
  parts_.logger.warn("topic_lacks_streams",
                     {{"topic", look.topic},
                      {"advice",
                       "if a deletion of the topic was broken off, delete it again; otherwise "
                       "restore its streams"}});
}

void Discovery::decide(const Look& look, Changes& changes) {
  using enum Plan::Step;
  const Plan plan = plan_for(look.known, look.streams);
  note_lack(look, plan);
  if (plan.step == remove) changes.vanished.emplace(look.known.id, look.topic);
  if (plan.step != shrink) shortages_.erase(look.topic);
  if (plan.step != remove && look.streams.contains(0))
    parts_.catalog.note_stream(look.known.id, look.streams.at(0));
  if (plan.step == none || (plan.step == shrink && !has_stayed_short(look, plan.partitions)))
    return;
  changes.topics.push_back(look.topic);
  if (plan.step == grow) return changes.grown.push_back({look.known.id, plan.partitions});
  if (plan.step != add) changes.removed.push_back(look.known.id);
  if (plan.step == remove) return;
  api::NewTopic topic = topic_of(look.topic, look.streams.at(0), plan.partitions);
  if (plan.step == shrink) {
    // A topic of the state cannot shrink, so it is replaced. The bucket keeps its offsets.
    const api::TopicInfo* stored = parts_.core.state().topic(look.known.id);
    if (stored == nullptr) return;
    topic.configs = stored->configs;
    parts_.logger.warn("topic_has_lost_streams", {{"topic", look.topic},
                                                  {"partitions", plan.partitions},
                                                  {"before", look.known.partitions}});
  }
  changes.added.push_back(std::move(topic));
  changes.looks.push_back(&look);
}

/// A creation takes the empty streams of other attempts as they are. They get the topic's limits
/// here, when it is known which attempt has won.
rt::Task<Result<void>> Discovery::adopt_leftovers(const Look& look, MonoTime deadline) {
  const nats::StreamInfo& first = look.streams.at(0);
  const Mark mark = mark_of(first);
  const auto adopt = [&](nats::StreamInfo& stream) { adopt_left_over(stream, first); };
  for (const auto& [partition, stream] : look.streams) {
    if (partition >= mark.partitions || !is_left_over(stream, mark.creation)) continue;
    const Result<void> done = co_await parts_.requests.update(stream.config.name, adopt, deadline);
    if (done) continue;
    if (parts_.loop.now() + kStreamRetryPause >= deadline) co_return done;
    parts_.logger.warn("stream_keeps_other_limits",
                       {{"stream", stream.config.name}, {"error", done.error().message}});
  }
  co_return Result<void>{};
}

rt::Task<Result<std::vector<std::string>>> Discovery::follow(std::vector<Look> looks,
                                                             MonoTime deadline) {
  engine::TopicAdmin& admin = parts_.core.topics();
  std::vector<std::string> changed;
  for (std::size_t next = 0; next < looks.size();) {
    Changes changes;
    while (next < looks.size() && changes.topics.size() < kTopicsPerRound)
      decide(looks[next++], changes);
    for (const Look* look : changes.looks) WEIR_CO_TRY(co_await adopt_leftovers(*look, deadline));
    // A refusal of these two means that another gateway was faster.
    const auto removed = co_await admin.delete_topics(changes.removed, deadline);
    for (std::size_t i = 0; i < removed.size(); ++i) {
      if (removed[i].failure) co_return std::unexpected(*removed[i].failure);
      const auto gone = changes.vanished.find(changes.removed[i]);
      if (!removed[i].ok() || gone == changes.vanished.end()) continue;
      parts_.logger.warn("topic_vanished",
                         {{"topic", gone->second},
                          {"advice",
                           "its first stream was deleted, and no gateway has reported that; if "
                           "nobody meant to delete the topic, restore its streams"}});
    }
    for (const api::Outcome& outcome : co_await admin.create_partitions(changes.grown, deadline))
      if (outcome.failure) co_return std::unexpected(*outcome.failure);
    const auto added = co_await admin.create_topics(std::move(changes.added), deadline);
    for (std::size_t i = 0; i < added.size(); ++i) {
      const Look& look = *changes.looks[i];
      if (added[i].failure) co_return std::unexpected(*added[i].failure);
      if (added[i].ok()) parts_.catalog.note_stream(added[i].id, look.streams.at(0));
      if (added[i].ok() || added[i].refusal == api::Refusal::topic_exists) continue;
      std::erase(changes.topics, look.topic);
      parts_.logger.warn("streams_are_not_served",
                         {{"topic", look.topic}, {"reason", to_string(added[i].refusal)}});
    }
    changed.insert(changed.end(), changes.topics.begin(), changes.topics.end());
  }
  co_return changed;
}

/// A topic whose streams do not answer gets no name, so that it holds up no other.
rt::Task<Result<void>> Discovery::fill(Look& look, Result<void>& trouble, MonoTime deadline) {
  look.known = parts_.catalog.known(look.topic);
  auto streams = co_await parts_.requests.look(look.topic, look.known.partitions, deadline);
  if (streams) {
    look.streams = std::move(*streams);
  } else {
    trouble = std::unexpected(streams.error());
    suspect(std::exchange(look.topic, {}));
  }
  co_return Result<void>{};
}

rt::Task<Result<void>> Discovery::settle(std::vector<std::string> topics, MonoTime deadline) {
  std::erase_if(topics, [](const std::string& name) { return !state::is_topic_name(name); });
  Result<void> trouble;
  for (int round = 0; !topics.empty(); ++round) {
    if (round == kRoundsMax)
      co_return fail(ErrorCode::unavailable, "the streams of " + topics.front() + " keep changing");
    std::vector<Look> looks;
    looks.reserve(topics.size());
    for (std::string& topic : topics) looks.push_back({std::move(topic), {}, {}});
    // Part of the time is kept for the commands.
    const MonoTime looked_by = deadline - (deadline - parts_.loop.now()) / 4;
    const auto work = [&](std::size_t i) { return fill(looks[i], trouble, looked_by); };
    WEIR_CO_TRY(co_await side_by_side(parts_.loop, {looks.size(), kTopicsAtOnce, work}));
    std::erase_if(looks, [](const Look& look) { return look.topic.empty(); });
    topics.clear();
    for (const Look& look : looks) topics.push_back(look.topic);
    auto changed = co_await follow(std::move(looks), deadline);
    if (!changed) {
      for (std::string& topic : topics) suspect(std::move(topic));
      co_return std::unexpected(changed.error());
    }
    topics = std::move(*changed);
  }
  co_return trouble;
}

// --- all streams ---

/// The list of all streams fails if one has no leader, but that of their names does not.
rt::Task<Result<void>> Discovery::survey_by_names(MonoTime deadline) {
  const auto names = co_await parts_.jetstream.stream_names(deadline);
  if (!names) co_return with_context(names.error(), "listing the streams");
  for (const std::string& stream : *names)
    if (const std::optional<PartitionName> name = parse_stream_name(stream))
      suspects_.insert(name->topic);
  parts_.core.state().visit_topics("", [&](const api::TopicInfo& topic) {
    suspects_.insert(topic.name);
    return true;
  });
  co_return Result<void>{};
}

rt::Task<Result<void>> Discovery::survey(MonoTime deadline) {
  WEIR_CO_TRY(co_await parts_.core.follower().barrier(deadline));
  std::map<std::string, Look> by_topic;
  parts_.core.state().visit_topics("", [&](const api::TopicInfo& topic) {
    by_topic[topic.name].known = parts_.catalog.known(topic.name);
    return true;
  });
  auto streams = co_await parts_.jetstream.list_streams(deadline);
  if (!streams && streams.error().is(ErrorCode::unavailable))
    co_return co_await survey_by_names(deadline);
  if (!streams) co_return with_context(streams.error(), "listing the streams");
  for (nats::StreamInfo& stream : *streams)
    if (const std::optional<PartitionName> name = parse_stream_name(stream.config.name))
      by_topic[name->topic].streams.emplace(name->partition, std::move(stream));

  std::vector<Look> looks;
  looks.reserve(by_topic.size());
  for (auto& [topic, look] : by_topic) {
    look.topic = topic;
    looks.push_back(std::move(look));
  }
  note_oddities(looks);
  // A list comes in pages, so only the server's word on the stream itself removes a topic.
  std::erase_if(looks, [&](const Look& look) {
    const bool seems_gone = plan_for(look.known, look.streams).step == Plan::Step::remove;
    if (seems_gone) suspects_.insert(look.topic);
    return seems_gone;
  });
  const auto changed = co_await follow(std::move(looks), deadline);
  if (!changed) {
    unbounded_.clear();
    co_return std::unexpected(changed.error());
  }
  // Another gateway was faster with these.
  for (const std::string& topic : *changed)
    if (!parts_.catalog.known(topic).created) suspects_.insert(topic);
  if (!std::exchange(surveyed_, true)) scope_.spawn(bound_streams(std::exchange(unbounded_, {})));
  co_return Result<void>{};
}

// --- when to look ---

void Discovery::suspect(std::string topic) {
  if (suspects_.size() < kTopicsToLookAtMax)
    suspects_.insert(std::move(topic));
  else if (!suspects_.contains(topic))
    survey_due_ = std::min(survey_due_, parts_.loop.now() + kSuspectsWait);
  wake_.notify_all();
}

void Discovery::on_event(const nats::StreamEvent& event) {
  std::optional<PartitionName> name = parse_stream_name(event.stream);
  if (!name || (event.kind == nats::StreamEvent::Kind::updated && name->partition != 0)) return;
  if (event.kind == nats::StreamEvent::Kind::deleted && name->partition == 0)
    parts_.catalog.note_deletion(name->topic);
  suspect(std::move(name->topic));
}

rt::Task<Result<void>> Discovery::look_at_suspects(MonoTime until) {
  Result<void> outcome;
  // Topics that fail are suspects again, and wait for the next call.
  std::set<std::string> waiting = std::exchange(suspects_, {});
  while (!waiting.empty() && !stopping_ && parts_.loop.now() < until) {
    const MonoTime deadline = parts_.loop.now() + kSuspectsWait;
    if (Result<void> proved = co_await parts_.core.follower().barrier(deadline); !proved) {
      outcome = std::move(proved);
      break;
    }
    std::vector<std::string> topics;
    while (!waiting.empty() && topics.size() < kTopicsPerRound)
      topics.push_back(std::move(waiting.extract(waiting.begin()).value()));
    if (Result<void> settled = co_await settle(std::move(topics), deadline); !settled)
      outcome = std::move(settled);
  }
  suspects_.merge(waiting);
  co_return outcome;
}

rt::Task<void> Discovery::run() {
  while (!stopping_) {
    MonoTime due = survey_due_;
    for (const auto& [topic, shortage] : shortages_) {
      due = std::min(due, shortage.since + kShrinkPatience);
      if (shortage.since + kShrinkPatience <= parts_.loop.now()) suspects_.insert(topic);
    }
    if (suspects_.empty() && parts_.loop.now() < due) {
      co_await wake_.wait_until(due);
      continue;
    }
    co_await rt::sleep_for(parts_.loop, kGatherPause);
    if (stopping_) break;
    Result<void> done;
    if (survey_due_ <= parts_.loop.now()) {
      survey_due_ = parts_.loop.now() + parts_.options.survey_interval;
      done = co_await survey(parts_.loop.now() + kSurveyWait);
      if (!done) survey_due_ = std::min(survey_due_, parts_.loop.now() + kSuspectsWait);
    }
    if (Result<void> looked = co_await look_at_suspects(parts_.loop.now() + kSurveyWait); !looked)
      done = std::move(looked);
    const bool was_fine = std::exchange(trouble_, done ? "" : done.error().message).empty();
    if (done || stopping_) continue;
    if (was_fine) parts_.logger.warn("topics_may_be_out_of_date", {{"error", trouble_}});
    const MonoTime resume = parts_.loop.now() + kPauseAfterFailure;
    while (!stopping_ && parts_.loop.now() < resume) co_await wake_.wait_until(resume);
  }
}

rt::Task<Result<void>> Discovery::start(MonoTime deadline) {
  if (subscriptions_.empty()) {
    subscriptions_.push_back(parts_.jetstream.watch_streams(
        [this](const nats::StreamEvent& event) { on_event(event); }));
    subscriptions_.push_back(parts_.jetstream.client().on_connect([this] {
      survey_due_ = parts_.loop.now();
      wake_.notify_all();
    }));
  }
  survey_due_ = parts_.loop.now() + parts_.options.survey_interval;
  WEIR_CO_TRY(co_await survey(deadline));
  const MonoTime patience = std::min(deadline, parts_.loop.now() + kBoundingWait);
  while (bounding_ && parts_.loop.now() < patience) co_await bounded_.wait_until(patience);
  // What fails here is a suspect again, and one stream without a leader must not stop the start.
  std::ignore = co_await look_at_suspects(std::min(deadline, parts_.loop.now() + kSuspectsWait));
  scope_.spawn(run());
  co_return Result<void>{};
}

void Discovery::stop() {
  stopping_ = true;
  for (const nats::Subscription subscription : std::exchange(subscriptions_, {}))
    parts_.jetstream.client().unsubscribe(subscription);
  wake_.notify_all();
}

api::Status Discovery::status() const {
  api::Status status{{"topics", parts_.catalog.topic_count()},
                     {"topics_to_look_at", suspects_.size()},
                     {"streams_without_topic", strays_}};
  if (!trouble_.empty()) status.push_back({"trouble", trouble_});
  return status;
}

}  // namespace weir::gateway
