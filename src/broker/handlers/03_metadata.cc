// 03 Metadata, versions 0-13.
//
//   v0   topics by name; an empty list means all
//   v1   null means all topics; racks; the controller, which is this broker
//   v2   cluster id
//   v4   the client may forbid auto-creation
//   v7   leader epochs
//   v8   authorized operations
//   v9   flexible encoding
//   v10  topics by id
//
// Leaders are in the client's zone and never -1, and all replicas are in sync. A broker that is not
// ready names others in its place. Reserved names are absent. Unknown topics are created if the
// request and `auto.create.topics.enable` allow it. If the barrier fails or the answer finds no
// memory, the error is LEADER_NOT_AVAILABLE, which clients retry and none takes for a deletion.
#include "broker/access/resolve.h"
#include "broker/handlers/auto_create.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/partition_layout.h"
#include "broker/handlers/repeated.h"
#include "broker/serve.h"
#include "broker/stand_ins.h"
#include "broker/topic_names.h"
#include "wire/metadata.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::MetadataRequest;
using Response = wire::MetadataResponse;
using Topic = Response::MetadataResponseTopic;
using Asked = Request::MetadataRequestTopic;

/// Returns how many replicas each partition lists at least, so that a client whose rack is not
/// known yet can be sent to any zone.
std::int16_t replicas_min(const Broker& broker, const RequestContext& context) {
  if (!context.needs_listed_replica) return 1;
  return Placement(broker.engine(), context.connection.listener, context.zone)
      .replicas_for_all_zones();
}

Topic describe(const Placement& placement, const StandIns& stand_ins, const api::TopicInfo& topic,
               std::int16_t least) {
  Topic out{.name = topic.name, .topic_id = topic.id};
  out.partitions.reserve(static_cast<std::size_t>(topic.partitions));
  for (std::int32_t p = 0; p < topic.partitions; ++p) {
    PartitionLayout layout = layout_of(placement, topic, p, least);
    stand_ins.take_over({topic.id, PartitionIndex(p)}, layout.replicas);
    Response::MetadataResponsePartition& row = out.partitions.emplace_back();
    row.partition_index = p;
    row.leader_id = layout.replicas.front();
    row.leader_epoch = layout.epoch;
    row.replica_nodes = layout.replicas;
    row.isr_nodes = layout.replicas;
  }
  return out;
}

Topic refused(const RequestContext& context, const Asked& asked, KafkaError error) {
  Topic out{.error_code = context.code_of(error), .name = asked.name, .topic_id = asked.topic_id};
  // A name is nullable only from 12 on.
  if (context.version < 12 && !out.name) out.name = std::string();
  return out;
}

KafkaError why_absent(const api::NamedTopic& named, const Lookup& found) {
  const bool invalid = found.finding != Finding::forbidden && named.id.is_nil() &&
                       !topic_name_problem(named.name).empty();
  return invalid ? KafkaError::invalid_topic_exception : found.error;
}

void fill_cluster(const Broker& broker, const Placement& placement, Response& response) {
  for (const VisibleBroker& node : placement.visible())
    response.brokers.push_back(
        {.node_id = node.id.value, .host = node.host, .port = node.port, .rack = node.rack});
  response.cluster_id = broker.cluster_id();
  response.controller_id = broker.engine().node_id().value;
}

std::size_t answer_bytes(const api::TopicInfo& topic, std::int16_t least) {
  // Both lists of replicas, before and after encoding.
  const std::size_t replicas = replicas_listed(std::max(topic.replication_factor, least)) * 16;
  return static_cast<std::size_t>(topic.partitions) *
         (sizeof(Response::MetadataResponsePartition) + 64 + replicas);
}

std::size_t answer_bytes(const TopicView& topics, bool all, const Names& names,
                         std::int16_t least) {
  std::size_t bytes = 0;
  const auto add = [&](const api::TopicInfo& topic) {
    bytes += answer_bytes(topic, least);
    return true;
  };
  if (all) topics.visit("", add);
  for (const api::NamedTopic& named : names)
    if (const Lookup found = topics.find(key_of(named))) add(*found.topic);
  return bytes;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  const Access access(broker, context);
  const bool all = !request.topics || (context.version == 0 && request.topics->empty());
  std::vector<Asked> asked = request.topics.value_or(std::vector<Asked>());
  // A name beside an id is not looked at, so it makes no other item.
  merge_repeated(asked, [](const Asked& item) {
    return std::pair(item.topic_id, item.topic_id.is_nil() ? item.name.value_or("") : "");
  });
  Names names;
  names.reserve(asked.size());
  for (const Asked& item : asked)
    names.push_back({.name = item.name.value_or(""), .id = item.topic_id});
  const TopicView topics = co_await resolve(access, names, Operation::describe);
  CreationErrors failed;
  if (request.allow_auto_topic_creation && topics.barrier_has_run())
    failed = co_await auto_create(access, topics, names);
  const std::int16_t least = replicas_min(broker, context);
  const bool fits = co_await room.take(answer_bytes(topics, all, names, least));
  // No suspension from here on: the placement is a view.
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  const StandIns stand_ins(broker.engine(), placement, context.zone);
  Response response;
  fill_cluster(broker, placement, response);
  const auto add = [&](const api::TopicInfo& topic) {
    if (placement.known() && fits)
      response.topics.push_back(describe(placement, stand_ins, topic, least));
    else
      response.topics.push_back(refused(context, {.topic_id = topic.id, .name = topic.name},
                                        KafkaError::leader_not_available));
    return true;
  };
  if (all) topics.visit("", add);
  for (std::size_t i = 0; i < names.size(); ++i) {
    const Lookup found = topics.find(key_of(names[i]));
    if (found) {
      add(*found.topic);
      continue;
    }
    const auto why = failed.find(names[i].name);
    response.topics.push_back(refused(
        context, asked[i], why == failed.end() ? why_absent(names[i], found) : why->second));
  }
  if (request.include_cluster_authorized_operations)
    response.cluster_authorized_operations = access.operations_on(Resource::cluster());
  if (request.include_topic_authorized_operations)
    for (Topic& topic : response.topics)
      topic.topic_authorized_operations =
          access.operations_on(Resource::topic(topic.name.value_or("")));
  co_return response;
}

}  // namespace

rt::Task<Reply> metadata(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
