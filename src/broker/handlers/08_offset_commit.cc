// 08 OffsetCommit, versions 2-10.
//
//   v2   offsets with metadata; `retention_time_ms` (2-4) is not used
//   v6   leader epochs
//   v7   static members
//   v8   flexible encoding
//   v9   STALE_MEMBER_EPOCH and GROUP_ID_NOT_FOUND
//   v10  topics by id
//
// A member commits with its generation or epoch; anybody may commit with generation -1 while the
// group has no members. The whole request is one commit, and INVALID_COMMIT_OFFSET_SIZE if one log
// entry cannot take it. `offset.metadata.max.bytes` limits the metadata. While assignments are
// awaited, the answer is REBALANCE_IN_PROGRESS.
#include "api/offsets.h"
#include "broker/deadlines.h"
#include "broker/handlers/group_requests.h"
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/offset_commit.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::OffsetCommitRequest;
using Response = wire::OffsetCommitResponse;
using Resolved = std::vector<std::vector<AskedPartition>>;

/// What may be committed; the other partitions have their errors.
std::vector<api::OffsetToCommit> offsets_of(const Request& request, std::size_t metadata_max,
                                            Resolved& resolved) {
  std::vector<api::OffsetToCommit> offsets;
  for (std::size_t t = 0; t < request.topics.size(); ++t) {
    for (std::size_t p = 0; p < request.topics[t].partitions.size(); ++p) {
      const auto& asked = request.topics[t].partitions[p];
      AskedPartition& partition = resolved[t][p];
      std::string metadata = asked.committed_metadata.value_or("");
      if (partition.error == KafkaError::none && metadata.size() > metadata_max)
        partition.error = KafkaError::offset_metadata_too_large;
      if (partition.error != KafkaError::none) continue;
      offsets.push_back({partition.at, asked.committed_offset, asked.committed_leader_epoch,
                         std::move(metadata)});
    }
  }
  return offsets;
}

KafkaError error_of_commit(const RequestContext& context, const api::Outcome& outcome) {
  const std::int16_t version = context.version;
  if (outcome.refusal == api::Refusal::group_not_found && version < 9)
    return KafkaError::illegal_generation;
  if (outcome.refusal == api::Refusal::stale_member_epoch && version < 9)
    return KafkaError::unsupported_version;
  if (outcome.refusal == api::Refusal::unknown_topic && version >= 10)
    return KafkaError::unknown_topic_id;
  return error_of(context, outcome);
}

Response answer_of(const RequestContext& context, const Request& request,
                   const Resolved& resolved) {
  Response response;
  for (std::size_t t = 0; t < request.topics.size(); ++t) {
    auto& topic = response.topics.emplace_back();
    topic.name = request.topics[t].name;
    topic.topic_id = request.topics[t].topic_id;
    for (std::size_t p = 0; p < resolved[t].size(); ++p)
      topic.partitions.push_back(
          {.partition_index = request.topics[t].partitions[p].partition_index,
           .error_code = context.code_of(resolved[t][p].error)});
  }
  return response;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  rt::Turnstile::Ticket ticket(context.connection.queue_order);
  const MonoTime deadline = deadline_of(context.api_key, context.arrived);
  const Access access(broker, context);
  using Topic = Request::OffsetCommitRequestTopic;
  const Names names = names_of(request.topics, &Topic::name, &Topic::partitions,
                               &Request::OffsetCommitRequestPartition::partition_index);
  Resolved resolved;
  if (const KafkaError error = check_group(access, Operation::read, request.group_id);
      error != KafkaError::none) {
    for (const api::NamedTopic& topic : names)
      resolved.emplace_back(topic.partitions.size(), AskedPartition{.error = error});
    co_return answer_of(context, request, resolved);
  }
  resolved = find_partitions(co_await resolve(access, names, Operation::read), names);
  co_await ticket.wait_for_turn();
  // The next request runs only when this task has suspended, and by then the engine is called.
  ticket.leave();
  const std::int64_t metadata_max =
      config::broker_integer(broker.config_sources(), "offset.metadata.max.bytes");
  std::vector<api::OffsetToCommit> offsets = offsets_of(
      request, static_cast<std::size_t>(std::max<std::int64_t>(metadata_max, 0)), resolved);
  if (offsets.empty()) co_return answer_of(context, request, resolved);
  api::MemberId from{request.group_id, request.member_id, request.group_instance_id,
                     request.generation_id_or_member_epoch};
  const std::vector<api::Outcome> outcomes = co_await broker.engine().offsets().commit_offsets(
      std::move(from), std::move(offsets), deadline);
  std::size_t next = 0;
  for (auto& partitions : resolved)
    for (AskedPartition& partition : partitions)
      if (partition.error == KafkaError::none)
        partition.error = error_of_commit(context, outcomes[next++]);
  co_return answer_of(context, request, resolved);
}

}  // namespace

rt::Task<Reply> offset_commit(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
