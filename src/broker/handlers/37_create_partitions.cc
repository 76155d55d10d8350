// 37 CreatePartitions, versions 0-3.
//
//   v0  a greater number of partitions; assignments; `validate_only`
//   v2  flexible encoding
//   v3  THROTTLING_QUOTA_EXCEEDED (KIP-599)
//
// A number that does not grow is INVALID_PARTITIONS. Manual assignments must name exactly the new
// partitions, and place nothing. A topic named twice is INVALID_REQUEST.
#include <map>

#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/refusal_text.h"
#include "broker/serve.h"
#include "wire/create_partitions.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::CreatePartitionsRequest;
using Response = wire::CreatePartitionsResponse;
using Asked = Request::CreatePartitionsTopic;

struct Problem {
  KafkaError error = KafkaError::none;
  std::string message;
};

Problem check(const Lookup& found, const Asked& asked) {
  if (!found) return {found.error, found.message};
  const api::TopicInfo* topic = found.topic;
  if (asked.count <= topic->partitions)
    return {KafkaError::invalid_partitions, "The topic has " + std::to_string(topic->partitions) +
                                                " partitions already; the number can only grow."};
  if (!asked.assignments) return {};
  if (asked.assignments->size() != static_cast<std::size_t>(asked.count - topic->partitions))
    return {KafkaError::invalid_replica_assignment, "Exactly the new partitions must be assigned."};
  for (const auto& assignment : *asked.assignments)
    if (assignment.broker_ids.empty())
      return {KafkaError::invalid_replica_assignment, "A partition is assigned to nobody."};
  return {};
}

Problem problem_of(const api::Outcome& outcome) {
  if (outcome.failure)
    return {to_kafka(ApiClass::admin, outcome.failure->code), outcome.failure->message};
  if (outcome.refusal == api::Refusal::none) return {};
  return {to_kafka(ApiClass::admin, outcome.refusal), refusal_text(outcome.refusal)};
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const MonoTime deadline =
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0));
  Names names;
  names.reserve(request.topics.size());
  for (const Asked& asked : request.topics) names.push_back({.name = asked.name});
  const TopicView topics =
      co_await resolve_fresh(Access(broker, context, deadline), std::move(names), Operation::alter);
  std::map<std::string_view, int> times;
  for (const Asked& asked : request.topics) ++times[asked.name];
  std::vector<Problem> problems;
  std::vector<api::GrowTopic> wanted;
  std::vector<std::int32_t> added;
  for (const Asked& asked : request.topics) {
    const Lookup found = topics.find(asked.name);
    problems.push_back(times[asked.name] > 1 ? Problem{KafkaError::invalid_request,
                                                       "The topic is named more than once."}
                                             : check(found, asked));
    if (problems.back().error != KafkaError::none || request.validate_only) continue;
    const std::int32_t more = asked.count - found.topic->partitions;
    if (!admit_mutation(broker, context, more)) {
      problems.back() = {KafkaError::throttling_quota_exceeded, kMutationsExceededText};
      continue;
    }
    wanted.push_back({found.topic->id, asked.count});
    added.push_back(more);
  }
  if (!wanted.empty()) {
    const auto outcomes = co_await broker.engine().create_partitions(std::move(wanted), deadline);
    std::size_t next = 0;
    for (Problem& problem : problems)
      if (problem.error == KafkaError::none) problem = problem_of(outcomes.at(next++));
    for (std::size_t i = 0; i < outcomes.size(); ++i)
      if (outcomes[i].refusal != api::Refusal::none) refund_mutation(broker, context, added[i]);
  }
  Response response;
  for (std::size_t i = 0; i < problems.size(); ++i) {
    auto& out = response.results.emplace_back();
    out.name = request.topics[i].name;
    out.error_code = context.code_of(problems[i].error);
    if (problems[i].error != KafkaError::none) out.error_message = std::move(problems[i].message);
    if (problems[i].error == KafkaError::none && !request.validate_only)
      Access(broker, context)
          .note_change({Operation::alter, Resource::topic(out.name),
                        "grown to " + std::to_string(request.topics[i].count) + " partitions"});
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> create_partitions(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
