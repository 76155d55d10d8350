// 47 OffsetDelete, version 0.
//
//   v0  committed offsets of single partitions
//
// A partition of a topic that a member reads is GROUP_SUBSCRIBED_TO_TOPIC. A group whose members
// are not consumers is NON_EMPTY_GROUP. Deleting an offset that is not there succeeds.
#include "api/offsets.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/offset_delete.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::OffsetDeleteRequest;
using Response = wire::OffsetDeleteResponse;

bool concerns_whole_group(const api::Outcome& outcome) {
  return outcome.failure || outcome.refusal == api::Refusal::group_not_found ||
         outcome.refusal == api::Refusal::group_not_empty;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const MonoTime deadline = deadline_of(context.api_key, context.arrived);
  Response response;
  const Access access(broker, context);
  const KafkaError refused = check_group(access, Operation::remove, request.group_id);
  if (refused != KafkaError::none) {
    response.error_code = context.code_of(refused);
    co_return response;
  }
  using Topic = Request::OffsetDeleteRequestTopic;
  const Names names = names_of(request.topics, &Topic::name, &Topic::partitions,
                               &Request::OffsetDeleteRequestPartition::partition_index);
  const TopicView topics = co_await resolve_fresh(access, names, Operation::read);
  if (const Error* failure = topics.barrier_failure()) {
    response.error_code = context.code_of(to_kafka(ApiClass::coordinator, failure->code));
    co_return response;
  }
  const auto resolved = find_partitions(topics, names);
  std::vector<api::PartitionRef> partitions;
  for (const auto& asked : resolved)
    for (const AskedPartition& partition : asked)
      if (partition.error == KafkaError::none) partitions.push_back(partition.at);
  const auto outcomes = co_await broker.engine().offsets().delete_offsets(
      request.group_id, std::move(partitions), deadline);
  if (!outcomes.empty() && concerns_whole_group(outcomes.front())) {
    response.error_code = context.code_of(error_of(context, outcomes.front()));
    co_return response;
  }
  if (std::ranges::any_of(outcomes, &api::Outcome::ok))
    access.note_change({Operation::remove, Resource::group(request.group_id), "offsets deleted"});
  std::size_t next = 0;
  for (std::size_t t = 0; t < resolved.size(); ++t) {
    auto& topic = response.topics.emplace_back();
    topic.name = std::move(request.topics[t].name);
    for (std::size_t p = 0; p < resolved[t].size(); ++p) {
      KafkaError error = resolved[t][p].error;
      if (error == KafkaError::none) error = error_of(context, outcomes[next++]);
      topic.partitions.push_back(
          {.partition_index = request.topics[t].partitions[p].partition_index,
           .error_code = context.code_of(error)});
    }
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> offset_delete(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
