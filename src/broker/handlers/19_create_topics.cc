// 19 CreateTopics, versions 2-7.
//
//   v2  partitions, replication factor, assignments, configs, `validate_only`
//   v5  flexible encoding; counts and effective configs in the answer
//   v6  THROTTLING_QUOTA_EXCEEDED (KIP-599)
//   v7  topic ids in the answer
//
// The topics of a request share a commit. A count of -1 means the broker's default. Manual
// assignments only say how many partitions and replicas there are, because weir places leaders
// itself. A name given twice gets one row with INVALID_REQUEST, and reserved names are refused. An
// existing name is TOPIC_ALREADY_EXISTS whatever else is wrong, and never from an old state.
// Configs that find no memory are left out of the answer, with POLICY_VIOLATION as their own error.
#include <algorithm>

#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/create_topics_check.h"
#include "broker/handlers/handlers.h"
#include "broker/refusal_text.h"
#include "broker/serve.h"
#include "wire/create_topics.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::CreateTopicsRequest;
using Response = wire::CreateTopicsResponse;

using Rows = std::vector<Response::CreatableTopicConfigs>;

/// The effective configs of a topic that sets none. Made once for a request: thousands of topics
/// share all but their own few.
Rows rows_of_defaults(const Broker& broker) {
  Rows rows;
  for (const config::ConfigDef& def : config::topic_defs()) {
    const auto layers = config::topic_layers(broker.config_sources(), {}, def);
    auto& row = rows.emplace_back();
    row.name = def.name;
    row.value = layers.empty() ? std::nullopt : layers.front().value;
    row.config_source =
        static_cast<std::int8_t>(layers.empty() ? config::Source::defaults : layers.front().source);
    row.is_sensitive = def.sensitive();
  }
  return rows;
}

/// Estimates the memory of the rows, built and encoded.
std::size_t answer_bytes(const Rows& rows) {
  std::size_t bytes = 0;
  for (const auto& row : rows)
    bytes += sizeof(row) + 2 * (row.name.size() + (row.value ? row.value->size() : 0));
  return bytes;
}

/// Returns the error of the configs.
KafkaError describe(const api::NewTopic& topic, const Rows& defaults, AnswerRoom& room,
                    Response::CreatableTopicResult& out) {
  out.num_partitions = topic.partitions;
  out.replication_factor = topic.replication_factor;
  if (!room.take_now(answer_bytes(defaults))) return KafkaError::policy_violation;
  out.configs = defaults;
  for (const auto& [key, value] : topic.configs) {
    const auto row = std::ranges::find(*out.configs, key, &Response::CreatableTopicConfigs::name);
    if (row == out.configs->end()) continue;
    row->value = value;
    row->config_source = static_cast<std::int8_t>(config::Source::topic);
  }
  return KafkaError::none;
}

void refuse_if_failed(const api::CreateTopicOutcome& outcome, CheckedTopic& topic) {
  if (outcome.ok()) return;
  if (outcome.failure)
    return topic.refuse(to_kafka(ApiClass::admin, outcome.failure->code),
                        outcome.failure->message + ".");
  if (!outcome.reason.empty())
    return topic.refuse(to_kafka(ApiClass::admin, outcome.refusal), outcome.reason);
  const bool exists = outcome.refusal == api::Refusal::topic_exists;
  topic.refuse(
      to_kafka(ApiClass::admin, outcome.refusal),
      exists ? "Topic '" + topic.topic.name + "' already exists." : refusal_text(outcome.refusal));
}

/// Creates all good ones in one call; their outcomes become errors or ids.
rt::Task<std::vector<TopicId>> create(Broker& broker, const RequestContext& context,
                                      std::vector<CheckedTopic>& topics, MonoTime deadline) {
  std::vector<api::NewTopic> wanted;
  std::vector<std::size_t> places;
  for (std::size_t i = 0; i < topics.size(); ++i) {
    if (!topics[i].good()) continue;
    wanted.push_back(topics[i].topic);
    places.push_back(i);
  }
  std::vector<TopicId> ids(topics.size());
  if (wanted.empty()) co_return ids;
  const auto outcomes = co_await broker.engine().create_topics(std::move(wanted), deadline);
  for (std::size_t i = 0; i < outcomes.size(); ++i) {
    refuse_if_failed(outcomes[i], topics[places[i]]);
    ids[places[i]] = outcomes[i].id;
    if (outcomes[i].refusal != api::Refusal::none)
      refund_mutation(broker, context, topics[places[i]].topic.partitions);
  }
  co_return ids;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  rt::Turnstile::Ticket ticket(context.connection.queue_order);
  const rt::Turnstile::Ticket effect(context.connection.effect_order);
  const MonoTime deadline =
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0));
  const Access access(broker, context, deadline);
  std::vector<CheckedTopic> topics = co_await check_topics(access, request);
  for (CheckedTopic& topic : topics)
    if (topic.good() && !request.validate_only &&
        !admit_mutation(broker, context, topic.topic.partitions))
      topic.refuse(KafkaError::throttling_quota_exceeded, kMutationsExceededText);
  // Where the fold is not asked whether a name is taken, the newest state is.
  const auto misses_fold = [&](const CheckedTopic& topic) {
    return topic.name_good && (request.validate_only || !topic.good());
  };
  if (std::ranges::any_of(topics, misses_fold)) {
    co_await effect.wait_for_turn();
    Names names;
    for (const CheckedTopic& topic : topics)
      if (misses_fold(topic)) names.push_back({.name = topic.topic.name});
    const TopicView existing = co_await resolve_fresh(access, std::move(names), kRightToCreate);
    for (CheckedTopic& topic : topics)
      if (misses_fold(topic)) check_against_state(existing, topic);
  }
  co_await ticket.wait_for_turn();
  // One topic is queued before the engine suspends. Several may take several commands, and the next
  // request must not get between them.
  if (topics.size() == 1) ticket.leave();
  std::vector<TopicId> ids(topics.size());
  if (!request.validate_only) ids = co_await create(broker, context, topics, deadline);
  const Rows defaults = context.version >= 5 ? rows_of_defaults(broker) : Rows();
  Response response;
  response.topics.reserve(topics.size());
  for (std::size_t i = 0; i < topics.size(); ++i) {
    auto& out = response.topics.emplace_back();
    out.name = topics[i].topic.name;
    out.error_code = context.code_of(topics[i].error);
    if (topics[i].good())
      out.error_message.reset();
    else
      out.error_message = std::move(topics[i].message);
    if (!topics[i].good()) {
      out.configs.reset();
      continue;
    }
    out.topic_id = ids[i];
    if (!request.validate_only)
      access.note_change({Operation::create, Resource::topic(out.name), "created"});
    if (context.version < 5) continue;
    const KafkaError denied = access.check(Operation::describe_configs, Resource::topic(out.name));
    out.topic_config_error_code = context.code_of(
        denied == KafkaError::none ? describe(topics[i].topic, defaults, room, out) : denied);
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> create_topics(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
