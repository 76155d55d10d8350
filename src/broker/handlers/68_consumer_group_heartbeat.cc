// 68 ConsumerGroupHeartbeat, versions 0-1.
//
//   v0  members of the consumer protocol (KIP-848), which may leave their id to the broker
//   v1  members bring their id; subscriptions by regular expression, in RE2's syntax
//
// Epoch 0 joins, -1 leaves, and -2 is the temporary leave of a static member. A member that sends
// everything is told everything. Refusals that depend on the group come from the fold or after a
// barrier; a classic group that may not be upgraded is GROUP_ID_NOT_FOUND. If the protocol is
// switched off, the answer is UNSUPPORTED_VERSION.
#include <algorithm>

#include "api/consumer_groups.h"
#include "api/limits.h"
#include "broker/access/resolve.h"
#include "broker/config/group_settings.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/refusal_text.h"
#include "broker/serve.h"
#include "wire/consumer_group_heartbeat.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ConsumerGroupHeartbeatRequest;
using Response = wire::ConsumerGroupHeartbeatResponse;

constexpr std::int32_t kJoins = 0;
constexpr std::int32_t kLeaves = -1;
constexpr std::int32_t kLeavesForAWhile = -2;

struct Problem {
  KafkaError error = KafkaError::none;
  std::string message;
};

Problem invalid(std::string message) { return {KafkaError::invalid_request, std::move(message)}; }

bool empty(const std::optional<std::string>& text) { return text && text->empty(); }

bool too_long(const std::optional<std::string>& text) {
  return text && text->size() > kGroupIdBytesMax;
}

/// What a member must and may not say when it joins.
Problem check_join(const Request& request) {
  if (request.rebalance_timeout_ms == -1)
    return invalid("RebalanceTimeoutMs must be provided in first request.");
  if (!request.topic_partitions || !request.topic_partitions->empty())
    return invalid("TopicPartitions must be empty when (re-)joining.");
  if (!request.subscribed_topic_names && !request.subscribed_topic_regex)
    return invalid(
        "Either SubscribedTopicNames or SubscribedTopicRegex must be non-null when (re-)joining.");
  return {};
}

Problem check_sizes(const Request& request) {
  if (request.group_id.size() > kGroupIdBytesMax || request.member_id.size() > kGroupIdBytesMax ||
      too_long(request.instance_id) || too_long(request.rack_id) ||
      too_long(request.server_assignor))
    return invalid("An id in the request is longer than " + std::to_string(kGroupIdBytesMax) +
                   " bytes.");
  if (!request.subscribed_topic_names) return {};
  if (request.subscribed_topic_names->size() > api::kTopicsPerConsumerMax)
    return invalid("More than " + std::to_string(api::kTopicsPerConsumerMax) +
                   " topics in SubscribedTopicNames; use SubscribedTopicRegex.");
  for (const std::string& name : *request.subscribed_topic_names)
    if (name.size() > api::kTopicNameBytesMax)
      return invalid("A name in SubscribedTopicNames is too long for a topic.");
  return {};
}

KafkaError check_rights(const Access& access, const Request& request) {
  const KafkaError denied = access.check(Operation::read, Resource::group(request.group_id));
  if (denied != KafkaError::none || !request.subscribed_topic_names) return denied;
  for (const std::string& name : *request.subscribed_topic_names)
    if (access.check(Operation::describe, Resource::topic(name)) != KafkaError::none)
      return KafkaError::topic_authorization_failed;
  return KafkaError::none;
}

Problem check(const Access& access, const Request& request, const config::GroupSettings& settings) {
  if (!settings.enabled)
    return {KafkaError::unsupported_version, "The consumer group protocol is switched off."};
  if (const KafkaError denied = check_rights(access, request); denied != KafkaError::none)
    return {denied, kForbiddenText};
  const bool needs_id =
      access.context().version >= 1 || request.member_epoch > 0 || request.member_epoch == kLeaves;
  if (needs_id && request.member_id.empty()) return invalid("MemberId can't be empty.");
  if (request.group_id.empty()) return invalid("GroupId can't be empty.");
  if (empty(request.instance_id)) return invalid("InstanceId can't be empty.");
  if (empty(request.rack_id)) return invalid("RackId can't be empty.");
  if (request.member_epoch == kJoins) {
    if (Problem problem = check_join(request); problem.error != KafkaError::none) return problem;
  } else if (request.member_epoch == kLeavesForAWhile && !request.instance_id) {
    return invalid("InstanceId can't be null.");
  } else if (request.member_epoch < kLeavesForAWhile) {
    return invalid("MemberEpoch is invalid.");
  }
  if (Problem problem = check_sizes(request); problem.error != KafkaError::none) return problem;
  if (request.server_assignor &&
      std::ranges::find(settings.assignors, *request.server_assignor) == settings.assignors.end())
    return {KafkaError::unsupported_assignor, "ServerAssignor " + *request.server_assignor +
                                                  " is not supported. Supported assignors: " +
                                                  config::join_list(settings.assignors) + "."};
  if (request.subscribed_topic_regex && !request.subscribed_topic_regex->empty()) {
    const api::ConsumerGroupApi& groups = access.broker().engine().consumer_groups();
    std::string problem = groups.regex_problem(*request.subscribed_topic_regex);
    if (!problem.empty())
      return {KafkaError::invalid_regular_expression,
              "SubscribedTopicRegex `" + *request.subscribed_topic_regex +
                  "` is not a valid regular expression: " + problem};
  }
  return {};
}

api::ConsumerGroupSettings engine_settings(const config::GroupSettings& settings) {
  return {.session_timeout_ms = settings.session_timeout_ms,
          .assignment_interval_ms = settings.assignment_interval_ms,
          .members_max = settings.members_max,
          .default_assignor = settings.assignors.front(),
          .may_upgrade = settings.may_upgrade,
          .may_downgrade = settings.may_downgrade};
}

api::ConsumerHeartbeat heartbeat_of(const RequestContext& context, Request& request) {
  api::ConsumerHeartbeat out;
  out.group = request.group_id;
  out.member = request.member_id;
  out.epoch = request.member_epoch;
  out.instance = std::move(request.instance_id);
  out.rack = std::move(request.rack_id);
  out.client_id = context.client_id.value_or("");
  out.client_host = client_host_of(context);
  out.rebalance_timeout_ms = request.rebalance_timeout_ms;
  out.topics = std::move(request.subscribed_topic_names);
  out.regex = std::move(request.subscribed_topic_regex);
  out.assignor = std::move(request.server_assignor);
  if (!request.topic_partitions) return out;
  out.owned.emplace();
  for (const auto& topic : *request.topic_partitions)
    for (std::int32_t partition : topic.partitions)
      out.owned->push_back({topic.topic_id, PartitionIndex(partition)});
  return out;
}

/// An expression may have matched topics that the member may not know of; those are left out.
void fill(const Access& access, const api::PartitionList& assignment, Response& response) {
  const TopicView view(access, Operation::describe);
  auto& topics = response.assignment.emplace().topic_partitions;
  for (const api::PartitionRef& at : assignment) {
    if (view.hides(at.topic)) continue;
    if (topics.empty() || topics.back().topic_id != at.topic)
      topics.push_back({.topic_id = at.topic, .partitions = {}});
    topics.back().partitions.push_back(at.partition.value);
  }
}

void refuse(const RequestContext& context, const api::Outcome& outcome, Response& response) {
  // A group of another kind is as good as none here.
  const KafkaError error = outcome.refusal == api::Refusal::group_exists
                               ? KafkaError::group_id_not_found
                               : error_of(context, outcome);
  response.error_code = context.code_of(error);
  response.error_message =
      outcome.failure ? outcome.failure->message : refusal_text(outcome.refusal);
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Response response;
  const config::GroupSettings settings =
      config::group_settings(broker.config_sources(), request.group_id);
  Problem problem = check(Access(broker, context), request, settings);
  if (problem.error != KafkaError::none) {
    response.error_code = context.code_of(problem.error);
    response.error_message = std::move(problem.message);
    co_return response;
  }
  const MonoTime deadline = deadline_of(context.api_key, context.arrived);
  const bool drawn = request.member_id.empty() && request.member_epoch == kJoins;
  if (drawn) request.member_id = new_member_id(broker, context, std::nullopt);
  if (request.member_epoch < 0) {
    api::MemberId leaving{
        .group = request.group_id, .member = request.member_id, .instance = request.instance_id};
    api::Outcome outcome = co_await broker.engine().consumer_groups().leave(
        std::move(leaving), request.member_epoch == kLeavesForAWhile, engine_settings(settings),
        deadline);
    if (!outcome.ok()) refuse(context, outcome, response);
    if (!outcome.ok()) co_return response;
    response.member_id = request.member_id;
    response.member_epoch = request.member_epoch;
    co_return response;
  }
  api::ConsumerHeartbeat heartbeat = heartbeat_of(context, request);
  heartbeat.member_is_drawn = drawn;
  heartbeat.settings = engine_settings(settings);
  api::ConsumerHeartbeatAnswer answer =
      co_await broker.engine().consumer_groups().heartbeat(std::move(heartbeat), deadline);
  if (!answer.ok()) {
    refuse(context, answer, response);
    co_return response;
  }
  response.member_id = request.member_id;
  response.member_epoch = answer.epoch;
  response.heartbeat_interval_ms = settings.heartbeat_interval_ms;
  if (answer.assignment) fill(Access(broker, context), *answer.assignment, response);
  co_return response;
}

}  // namespace

rt::Task<Reply> consumer_group_heartbeat(Broker& broker, RequestContext& context,
                                         SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
