// 45 AlterPartitionReassignments, versions 0-1.
//
//   v0  replicas for each partition; null cancels, which is NO_REASSIGNMENT_IN_PROGRESS
//   v1  the request may forbid another number of replicas
//
// Partitions are placed by rendezvous hash and replicated by the store, so nothing can be moved. An
// assignment to known brokers is accepted and ends at once without an effect. What Kafka refuses is
// refused: an empty list, and a broker that is unknown or named twice.
#include <algorithm>
#include <set>

#include "broker/access/resolve.h"
#include "broker/deadlines.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/partition_layout.h"
#include "broker/serve.h"
#include "wire/alter_partition_reassignments.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AlterPartitionReassignmentsRequest;
using Response = wire::AlterPartitionReassignmentsResponse;
using Asked = Request::ReassignablePartition;

struct Verdict {
  KafkaError error = KafkaError::none;
  std::string message;
};

Verdict check_replicas(const Placement& placement, const api::TopicInfo& topic, const Asked& asked,
                       bool may_change_factor) {
  const std::set<std::int32_t> wanted(asked.replicas->begin(), asked.replicas->end());
  if (wanted.empty()) return {KafkaError::invalid_replica_assignment, "The replica list is empty."};
  if (wanted.size() != asked.replicas->size())
    return {KafkaError::invalid_replica_assignment, "The replica list names a broker twice."};
  for (std::int32_t node : wanted)
    if (!placement.find(NodeId(node)))
      return {KafkaError::invalid_replica_assignment,
              "There is no broker " + std::to_string(node) + "."};
  const auto present = layout_of(placement, topic, asked.partition_index).replicas;
  if (may_change_factor || wanted.size() == present.size()) return {};
  return {KafkaError::invalid_replication_factor,
          "The request forbids another replication factor, and the partition has " +
              std::to_string(present.size()) + " replicas."};
}

Verdict check(const Placement& placement, const Lookup& found, const Asked& asked,
              bool may_change_factor) {
  if (!found) return {found.error, found.message};
  if (!asked.replicas)
    return {KafkaError::no_reassignment_in_progress, "No partition is ever being reassigned."};
  if (!placement.known()) return {KafkaError::request_timed_out, "This broker is still starting."};
  return check_replicas(placement, *found.topic, asked, may_change_factor);
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(
      broker, context,
      deadline_of(context.api_key, context.arrived, std::max(request.timeout_ms, 0)));
  if (access.check(Operation::alter, Resource::cluster()) != KafkaError::none)
    co_return Response{.error_code = context.code_of(KafkaError::cluster_authorization_failed),
                       .error_message = kForbiddenText};
  using Topic = Request::ReassignableTopic;
  Names names = names_of(request.topics, &Topic::name, &Topic::partitions, &Asked::partition_index);
  const TopicView topics =
      co_await resolve_fresh(access, std::move(names), TopicRight::on_cluster(Operation::alter));
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  Response response;
  response.allow_replication_factor_change = request.allow_replication_factor_change;
  response.error_message.reset();
  for (const auto& topic : request.topics) {
    auto& out = response.responses.emplace_back();
    out.name = topic.name;
    for (const Asked& asked : topic.partitions) {
      Verdict verdict = check(placement, topics.find(topic.name, asked.partition_index), asked,
                              request.allow_replication_factor_change);
      auto& item = out.partitions.emplace_back();
      item.partition_index = asked.partition_index;
      item.error_code = context.code_of(verdict.error);
      item.error_message.reset();
      if (verdict.error != KafkaError::none) item.error_message = std::move(verdict.message);
    }
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> alter_partition_reassignments(Broker& broker, RequestContext& context,
                                              SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
