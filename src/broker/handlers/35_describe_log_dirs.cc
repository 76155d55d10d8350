// 35 DescribeLogDirs, versions 1-5.
//
//   v1  the sizes of the named partitions, or of all
//   v2  flexible encoding
//   v3  an error for the whole request
//   v4  the size of the volume, which is unknown
//
// There is one directory, the store. The size of a partition is what readers can still reach. Asked
// for all, a broker lists those that it leads, so that a sum over brokers counts each once. As in
// Kafka, partitions that do not exist are left out. What is named twice is described once.
#include "broker/access/resolve.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/repeated.h"
#include "broker/handlers/store_dir.h"
#include "broker/placement.h"
#include "broker/serve.h"
#include "wire/describe_log_dirs.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::DescribeLogDirsRequest;
using Response = wire::DescribeLogDirsResponse;

void add_partition(const TopicView& topics, const api::TopicInfo& topic, std::int32_t partition,
                   Response::DescribeLogDirsTopic& out) {
  const Lookup found = topics.find(topic.id, partition);
  if (!found) return;
  out.partitions.push_back(
      {.partition_index = partition,
       .partition_size = static_cast<std::int64_t>(topics.partition(found).bytes)});
}

/// Estimates the memory of the answer about all topics, built and encoded.
std::size_t bytes_for_all(const TopicView& topics) {
  constexpr std::size_t kRowBytes = 64;
  std::size_t bytes = 0;
  topics.visit("", [&](const api::TopicInfo& topic) {
    bytes += 2 * topic.name.size() + kRowBytes * (static_cast<std::size_t>(topic.partitions) + 1);
    return true;
  });
  return bytes;
}

using AskedTopic = Request::DescribableLogDirTopic;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request,
                          AnswerRoom& room) {
  const Access access(broker, context);
  if (access.check(Operation::describe, Resource::cluster()) != KafkaError::none)
    co_return Response{.error_code = context.code_of(KafkaError::cluster_authorization_failed)};
  const TopicView topics(access, TopicRight::on_cluster(Operation::describe));
  if (request.topics)
    merge_repeated_topics(
        *request.topics, [](const AskedTopic& topic) { return topic.topic; },
        &AskedTopic::partitions);
  Response response;
  auto& dir = response.results.emplace_back();
  dir.log_dir = kStoreDir;
  if (!request.topics) {
    if (!co_await room.take(bytes_for_all(topics))) {
      dir.error_code = context.code_of(KafkaError::request_timed_out);
      co_return response;
    }
    const Placement placement(broker.engine(), context.connection.listener, context.zone);
    if (!placement.known()) co_return response;
    topics.visit("", [&](const api::TopicInfo& topic) {
      auto& out = dir.topics.emplace_back();
      out.name = topic.name;
      for (std::int32_t p = 0; p < topic.partitions; ++p)
        if (placement.leader({topic.id, PartitionIndex(p)}) == broker.engine().node_id())
          add_partition(topics, topic, p, out);
      if (out.partitions.empty()) dir.topics.pop_back();
      return true;
    });
    co_return response;
  }
  for (const auto& asked : *request.topics) {
    const api::TopicInfo* topic = topics.find(asked.topic).topic;
    if (!topic) continue;
    auto& out = dir.topics.emplace_back();
    out.name = asked.topic;
    for (std::int32_t p : asked.partitions) add_partition(topics, *topic, p, out);
  }
  co_return response;
}

}  // namespace

rt::Task<Reply> describe_log_dirs(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve_large<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
