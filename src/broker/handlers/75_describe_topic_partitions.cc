// 75 DescribeTopicPartitions, version 0.
//
//   v0  all topics or the named ones, in name order and in pages (KIP-966)
//
// A page has at most `response_partition_limit` partitions, bounded by
// `max.request.partition.size.limit`, and its cursor is where the next one begins. No eligible
// leader replicas are listed, because every broker is eligible.
#include <algorithm>
#include <set>

#include "broker/access/resolve.h"
#include "broker/error_map.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/partition_layout.h"
#include "broker/serve.h"
#include "broker/topic_names.h"
#include "wire/describe_topic_partitions.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeTopicPartitionsRequest;
using Response = wire::DescribeTopicPartitionsResponse;
using Topic = Response::DescribeTopicPartitionsResponseTopic;

struct Page {
  const Access& access;
  Response response;
  std::int64_t left = 0;
};

/// False when the page is full; the cursor is then set.
bool add_topic(const Placement& placement, const api::TopicInfo& topic, std::int32_t from,
               Page& page) {
  if (page.left == 0) {
    page.response.next_cursor = {.topic_name = topic.name, .partition_index = from};
    return false;
  }
  Topic& out = page.response.topics.emplace_back();
  out.name = topic.name;
  out.topic_id = topic.id;
  out.topic_authorized_operations = page.access.operations_on(Resource::topic(topic.name));
  for (std::int32_t p = from; p < topic.partitions; ++p) {
    if (page.left == 0) {
      page.response.next_cursor = {.topic_name = topic.name, .partition_index = p};
      return false;
    }
    --page.left;
    const PartitionLayout layout = layout_of(placement, topic, p);
    auto& row = out.partitions.emplace_back();
    row.partition_index = p;
    row.leader_id = layout.leader;
    row.leader_epoch = layout.epoch;
    row.replica_nodes = layout.replicas;
    row.isr_nodes = layout.replicas;
    row.eligible_leader_replicas.emplace();
    row.last_known_elr.emplace();
  }
  return true;
}

void add_refused(const RequestContext& context, const std::string& name, KafkaError error,
                 Page& page) {
  Topic& out = page.response.topics.emplace_back();
  out.error_code = context.code_of(error);
  out.name = name;
}

std::int64_t page_limit(const Broker& broker, const Request& request) {
  const std::int64_t most =
      config::broker_integer(broker.config_sources(), "max.request.partition.size.limit");
  return std::min<std::int64_t>(most, std::max(request.response_partition_limit, 1));
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  Page page{.access = access};
  const bool all = request.topics.empty();
  const std::string from = request.cursor ? request.cursor->topic_name : "";
  const std::int32_t from_partition = request.cursor ? request.cursor->partition_index : 0;
  if (from_partition < 0) {
    for (const auto& topic : request.topics)
      add_refused(context, topic.name, KafkaError::invalid_request, page);
    co_return std::move(page.response);
  }
  std::set<std::string_view> sorted;
  for (const auto& topic : request.topics)
    if (topic.name >= from) sorted.insert(topic.name);
  Names names;
  names.reserve(sorted.size());
  for (const std::string_view name : sorted) names.push_back({.name = std::string(name)});
  const TopicView topics = co_await resolve(access, names, Operation::describe);
  page.left = page_limit(broker, request);
  const Placement placement(broker.engine(), context.connection.listener, context.zone);
  const auto start = [&](const std::string& name) { return name == from ? from_partition : 0; };
  if (all && placement.known())
    topics.visit(from, [&](const api::TopicInfo& topic) {
      return add_topic(placement, topic, start(topic.name), page);
    });
  for (const api::NamedTopic& named : names) {
    const Lookup found = topics.find(named.name);
    if (found && placement.known()) {
      if (!add_topic(placement, *found.topic, start(named.name), page)) break;
      continue;
    }
    KafkaError error = found.error;
    if (found)
      error = to_kafka(ApiClass::metadata, ErrorCode::unavailable);
    else if (found.finding != Finding::forbidden && !topic_name_problem(named.name).empty())
      error = KafkaError::invalid_topic_exception;
    add_refused(context, named.name, error, page);
  }
  co_return std::move(page.response);
}

}  // namespace

rt::Task<Reply> describe_topic_partitions(Broker& broker, RequestContext& context,
                                          SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
