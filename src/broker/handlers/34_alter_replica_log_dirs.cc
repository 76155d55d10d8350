// 34 AlterReplicaLogDirs, versions 1-2.
//
//   v1  a directory for each partition
//   v2  flexible encoding
//
// There is one directory, the store, and every partition is in it already. Any other path is
// LOG_DIR_NOT_FOUND.
#include "broker/access/resolve.h"
#include "broker/handlers/handlers.h"
#include "broker/handlers/store_dir.h"
#include "broker/serve.h"
#include "wire/alter_replica_log_dirs.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::AlterReplicaLogDirsRequest;
using Response = wire::AlterReplicaLogDirsResponse;

KafkaError check_move(const Lookup& found, const std::string& path) {
  if (!found) return found.error;
  return path == kStoreDir ? KafkaError::none : KafkaError::log_dir_not_found;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  Names names;
  for (const auto& dir : request.dirs)
    for (const auto& topic : dir.topics)
      names.push_back({.name = topic.name, .partitions = topic.partitions});
  TopicView topics(Access(broker, context), TopicRight::on_cluster(Operation::alter));
  co_await topics.refresh(std::move(names));
  Response response;
  for (const auto& dir : request.dirs)
    for (const auto& topic : dir.topics) {
      auto& out = response.results.emplace_back();
      out.topic_name = topic.name;
      for (std::int32_t partition : topic.partitions)
        out.partitions.push_back({.partition_index = partition,
                                  .error_code = context.code_of(
                                      check_move(topics.find(topic.name, partition), dir.path))});
    }
  co_return response;
}

}  // namespace

rt::Task<Reply> alter_replica_log_dirs(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
