// The part of TopicChanges that makes streams: for new topics, and for topics that grow.
#include <algorithm>
#include <tuple>

#include "api/limits.h"
#include "engine/cluster/cluster_core.h"
#include "gateway/limits.h"
#include "gateway/side_by_side.h"
#include "gateway/topics/topic_changes.h"
#include "state/topics/names.h"

namespace weir::gateway {
namespace {

using api::Refusal;

nats::StreamConfig for_partition(nats::StreamConfig config, const std::string& topic,
                                 std::int32_t partition) {
  config.name = stream_name(topic, partition);
  config.subjects = {config.name + ".data"};
  return config;
}

std::unexpected<Error> in_the_way(const std::string& stream) {
  return fail(ErrorCode::already_exists,
              "the stream " + stream +
                  " would become a partition of the new topic, but it holds records or was made by "
                  "another program; choose another name, or fewer partitions");
}

std::string advice_on_replicas(std::int32_t asked_for, std::int32_t least) {
  const std::string option = "the gateway was started with --replicas " + std::to_string(least);
  if (least == 1) return "ask for a lower replication factor.";
  if (asked_for > least)
    return "ask for a lower replication factor, though no topic gets fewer replicas than " +
           std::to_string(least) + ", because " + option + ".";
  return option + ", so lower that or add NATS servers.";
}

std::unexpected<Error> too_many(std::int32_t partitions) {
  return fail(ErrorCode::too_large, "each partition is a stream, so a gateway makes at most " +
                                        std::to_string(kStreamsPerTopicMax) + " for a topic, not " +
                                        std::to_string(partitions));
}

}  // namespace

bool TopicChanges::collides(const std::string& name) const {
  const std::size_t special = name.find_first_of("._");
  if (special == std::string::npos) return false;
  const std::string_view prefix = std::string_view(name).substr(0, special);
  bool found = false;
  parts_.core.state().visit_topics(prefix, [&](const api::TopicInfo& other) {
    found = state::names_collide(name, other.name);
    return !found && other.name.starts_with(prefix);
  });
  return found;
}

rt::Task<Result<void>> TopicChanges::make_stream(nats::StreamConfig config, MonoTime deadline) {
  const auto stream = co_await parts_.requests.create(std::move(config), deadline);
  if (!stream) co_return std::unexpected(stream.error());
  if (stream->state.last != 0 || !has_gateway_subject(stream->config))
    co_return in_the_way(stream->config.name);
  co_return Result<void>{};
}

/// Returns whether stream 0 is the one of this creation.
rt::Task<Result<bool>> TopicChanges::make_streams(const api::NewTopic& topic, const Mark& mark,
                                                  MonoTime deadline) {
  const auto next =
      co_await parts_.requests.info(stream_name(topic.name, topic.partitions), deadline);
  if (!next) co_return std::unexpected(next.error());
  if (*next && !is_left_over(**next, mark.creation)) co_return in_the_way((*next)->config.name);

  nats::StreamConfig config{
      .name = {},
      .description = encode_mark({mark.creation}),
      .storage = parts_.options.storage,
      .replicas = std::max<std::int32_t>(topic.replication_factor, parts_.options.replicas),
      .allow_direct = true};
  for (const std::string_view key : {kRetentionMs, kRetentionBytes})
    apply_retention(config, key, parts_.catalog.retention(topic.configs, key));
  const auto work = [&](std::size_t i) {
    const std::int32_t partition = topic.partitions - 1 - static_cast<std::int32_t>(i);
    return make_stream(for_partition(config, topic.name, partition), deadline);
  };
  WEIR_CO_TRY(co_await side_by_side(
      parts_.loop, {static_cast<std::size_t>(topic.partitions - 1), kStreamsAtOnce, work}));
  config.description = encode_mark(mark);
  const auto first =
      co_await parts_.requests.create(for_partition(config, topic.name, 0), deadline);
  if (!first) co_return std::unexpected(first.error());
  co_return mark_of(*first).creation == mark.creation;
}

/// Deletes an empty stream that `creation` has made, unless the topic of another one needs it.
rt::Task<Result<void>> TopicChanges::remove_unused(std::string topic, std::int32_t partition,
                                                   Nonce creation, MonoTime deadline) {
  const auto stream = co_await parts_.requests.info(stream_name(topic, partition), deadline);
  if (!stream) co_return std::unexpected(stream.error());
  if (!*stream || (*stream)->state.last != 0 || mark_of(**stream).creation != creation)
    co_return Result<void>{};
  const auto first = co_await parts_.requests.info(stream_name(topic, 0), deadline);
  if (!first) co_return std::unexpected(first.error());
  if (*first) {
    const Mark winner = mark_of(**first);
    if (winner.creation != creation && (winner.creation.is_nil() || partition < winner.partitions))
      co_return Result<void>{};
  }
  co_return co_await parts_.requests.remove(stream_name(topic, partition), deadline);
}

/// Streams that other attempts have left above a new topic would reserve room for ever.
rt::Task<void> TopicChanges::remove_surplus(std::string topic, MonoTime deadline) {
  const std::int32_t partitions = parts_.catalog.known(topic).partitions;
  const auto streams = co_await parts_.requests.look(topic, partitions, deadline);
  if (!streams || !streams->contains(0) || partitions == 0) co_return;
  const Nonce ours = mark_of(streams->at(0)).creation;
  for (auto at = streams->rbegin(); at->first >= partitions; ++at) {
    const Nonce creation = mark_of(at->second).creation;
    if (creation.is_nil() || !is_left_over(at->second, ours)) continue;
    if (!co_await remove_unused(topic, at->first, creation, deadline)) co_return;
  }
}

TopicChanges::Change TopicChanges::create(const api::NewTopic& topic, TopicId& id,
                                          MonoTime deadline) {
  if (!state::is_topic_name(topic.name)) co_return Refusal::malformed;
  WEIR_CO_TRY(co_await parts_.discovery.settle({topic.name}, deadline));
  if (parts_.core.state().topic(topic.name) != nullptr) co_return Refusal::topic_exists;
  if (collides(topic.name)) co_return Refusal::topic_name_collision;
  if (topic.partitions < 1 || topic.partitions > api::kPartitionsPerTopicMax)
    co_return Refusal::invalid_partitions;
  if (topic.partitions > kStreamsPerTopicMax) co_return too_many(topic.partitions);
  if (topic.replication_factor > kReplicasMax)
    co_return fail(ErrorCode::unsupported,
                   "a JetStream stream has at most " + std::to_string(kReplicasMax) + " replicas");
  std::string problem = name_problem(topic.name, topic.partitions);
  for (const auto& [key, value] : topic.configs)
    if (problem.empty()) problem = value_problem(key, value);
  if (!problem.empty()) co_return fail(ErrorCode::invalid_argument, std::move(problem));
  const Mark mark{parts_.random.id128<Nonce>(), topic.partitions, topic.configs};
  if (const std::string text = encode_mark(mark);
      text.size() > kDescriptionBytesMax || !parse_mark(text))
    co_return fail(ErrorCode::too_large,
                   "the configs of a new topic must fit the description of a stream, which has " +
                       std::to_string(kDescriptionBytesMax) + " bytes; set the long ones later");

  const Result<bool> won = co_await make_streams(topic, mark, deadline);
  WEIR_CO_TRY(co_await parts_.core.barrier(deadline));
  WEIR_CO_TRY(co_await parts_.discovery.settle({topic.name}, deadline));
  const KnownTopic known = parts_.catalog.known(topic.name);
  if (known.creation == mark.creation.hex()) {
    id = known.id;
    // An attempt that failed beside this one may have taken its streams back.
    if (known.partitions < topic.partitions)
      co_return co_await grow({id, topic.partitions}, deadline);
    co_await remove_surplus(topic.name, deadline);
    co_return Refusal::none;
  }
  // Stream 0 may still arrive after an error that leaves this open, and then needs the others.
  const bool open =
      !won && (won.error().is(ErrorCode::timed_out) || won.error().is(ErrorCode::unknown_outcome));
  for (std::int32_t partition = topic.partitions - 1; partition >= 0 && !open; --partition)
    if (!co_await remove_unused(topic.name, partition, mark.creation, deadline)) break;
  if (!known.id.is_nil()) co_return Refusal::topic_exists;
  if (!won) co_return std::unexpected(won.error());
  if (collides(topic.name)) co_return Refusal::topic_name_collision;
  co_return fail(ErrorCode::unavailable,
                 "the topic was deleted at once, or the cluster has no room for more partitions");
}

rt::Task<std::vector<api::CreateTopicOutcome>> TopicChanges::create_topics(
    std::vector<api::NewTopic> topics, MonoTime deadline) {
  std::vector<api::CreateTopicOutcome> outcomes(topics.size());
  const auto work = [&](std::size_t i) {
    return in_turn(topics[i].name, create(topics[i], outcomes[i].id, deadline), outcomes[i],
                   deadline);
  };
  std::ignore = co_await side_by_side(parts_.loop, {topics.size(), kTopicsAtOnce, work});
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    api::CreateTopicOutcome& outcome = outcomes[i];
    if (!outcome.failure || !outcome.failure->is(ErrorCode::unsupported)) continue;
    outcome.refusal = Refusal::invalid_replication_factor;
    outcome.reason = outcome.failure->message + "; " +
                     advice_on_replicas(topics[i].replication_factor, parts_.options.replicas);
    outcome.failure.reset();
  }
  // A topic that is created on first use has no other place for the sentence.
  const auto refused = std::ranges::find_if(outcomes, [](const api::CreateTopicOutcome& outcome) {
    return !outcome.reason.empty() ||
           (outcome.failure && outcome.failure->is(ErrorCode::too_large));
  });
  if (refused != outcomes.end() && parts_.loop.now() >= quiet_until_) {
    quiet_until_ = parts_.loop.now() + 10s;
    parts_.logger.warn(
        "topic_not_created",
        {{"topic", topics[static_cast<std::size_t>(refused - outcomes.begin())].name},
         {"error", refused->failure ? refused->failure->message : refused->reason}});
  }
  co_return outcomes;
}

rt::Task<Result<void>> TopicChanges::check_way(api::TopicInfo topic, std::int32_t partitions,
                                               MonoTime deadline) {
  // The streams that follow the new ones without a gap become partitions too.
  for (std::int32_t next = topic.partitions; next < api::kPartitionsPerTopicMax; ++next) {
    const auto stream = co_await parts_.requests.info(stream_name(topic.name, next), deadline);
    if (!stream) co_return std::unexpected(stream.error());
    if (!*stream && next >= partitions) break;
    if (*stream && !has_gateway_subject((*stream)->config))
      co_return fail(ErrorCode::already_exists,
                     "the stream " + (*stream)->config.name +
                         " would become a partition of the topic, but its subject is not one that "
                         "a gateway gives; ask for fewer partitions");
  }
  co_return Result<void>{};
}

TopicChanges::Change TopicChanges::grow(api::GrowTopic wanted, MonoTime deadline) {
  const auto first = co_await first_stream(wanted.id, deadline);
  if (!first) co_return std::unexpected(first.error());
  if (!*first) co_return Refusal::unknown_topic;
  const api::TopicInfo topic = *parts_.core.state().topic(wanted.id);
  if (wanted.partitions <= topic.partitions || wanted.partitions > api::kPartitionsPerTopicMax)
    co_return Refusal::invalid_partitions;
  if (wanted.partitions > kStreamsPerTopicMax) co_return too_many(wanted.partitions);
  if (std::string problem = name_problem(topic.name, wanted.partitions); !problem.empty())
    co_return fail(ErrorCode::too_large, std::move(problem));
  WEIR_CO_TRY(co_await check_way(topic, wanted.partitions, deadline));

  const nats::StreamConfig& model = (*first)->config;
  const Nonce creation = mark_of(**first).creation;
  const nats::StreamConfig config{.name = {},
                                  .description = encode_mark({creation}),
                                  .storage = model.storage,
                                  .replicas = model.replicas,
                                  .max_age = model.max_age,
                                  .max_bytes = model.max_bytes,
                                  .max_message_bytes = model.max_message_bytes,
                                  .allow_direct = true};
  const auto adopt = [&](nats::StreamInfo& stream) { adopt_left_over(stream, **first); };
  Result<void> made;
  for (std::int32_t next = topic.partitions; made && next < wanted.partitions; ++next) {
    const auto stream =
        co_await parts_.requests.create(for_partition(config, topic.name, next), deadline);
    if (!stream)
      made = with_context(stream.error(), "the topic has " + std::to_string(next) + " partitions");
    else if (is_left_over(*stream, creation))
      made = co_await parts_.requests.update(stream->config.name, adopt, deadline);
  }
  const Result<void> settled = co_await parts_.discovery.settle({topic.name}, deadline);
  if (!made && made.error().is(ErrorCode::unsupported))
    co_return Refusal::invalid_replication_factor;
  WEIR_CO_TRY(made);
  WEIR_CO_TRY(settled);
  const api::TopicInfo* now = parts_.core.state().topic(wanted.id);
  if (now == nullptr) co_return Refusal::unknown_topic;
  if (now->partitions >= wanted.partitions) co_return Refusal::none;
  co_return fail(ErrorCode::unavailable, "streams of the topic are missing or being deleted");
}

rt::Task<std::vector<api::Outcome>> TopicChanges::create_partitions(
    std::vector<api::GrowTopic> topics, MonoTime deadline) {
  std::vector<api::Outcome> outcomes(topics.size());
  const auto work = [&](std::size_t i) {
    return in_turn(name_of(topics[i].id), grow(topics[i], deadline), outcomes[i], deadline);
  };
  std::ignore = co_await side_by_side(parts_.loop, {topics.size(), kTopicsAtOnce, work});
  co_return outcomes;
}

}  // namespace weir::gateway
