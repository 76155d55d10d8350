#include "broker/handlers/group_requests.h"

#include <algorithm>

#include "broker/handlers/handlers.h"

namespace weir::broker::handlers {
namespace {

/// 8-4-4-4-12 hexadecimal digits.
std::string uuid_text(const Uuid& id) {
  std::string text = id.hex();
  for (const std::size_t at : {8, 13, 18, 23}) text.insert(at, 1, '-');
  return text;
}

}  // namespace

KafkaError error_of(const RequestContext& context, const api::Outcome& outcome) {
  const ApiClass api = api_class(context.api_key);
  return outcome.failure ? to_kafka(api, outcome.failure->code) : to_kafka(api, outcome.refusal);
}

void log_if_too_large(const Broker& broker, const RequestContext& context,
                      const api::Outcome& outcome) {
  if (!outcome.failure || !outcome.failure->is(ErrorCode::too_large)) return;
  broker.log().warn("group_request_too_large",
                    {{"peer", context.connection.peer.host}, {"why", outcome.failure->message}});
}

std::string client_host_of(const RequestContext& context) {
  return "/" + context.connection.peer.host;
}

std::string new_member_id(Broker& broker, const RequestContext& context,
                          const std::optional<std::string>& instance) {
  std::string prefix = instance ? *instance : context.client_id.value_or("");
  prefix.resize(std::min(prefix.size(), kGroupIdBytesMax / 2));
  return prefix + "-" + uuid_text(broker.random().id128<Uuid>());
}

std::vector<std::vector<AskedPartition>> find_partitions(const TopicView& topics,
                                                         const Names& names) {
  std::vector<std::vector<AskedPartition>> out;
  for (const api::NamedTopic& topic : names) {
    auto& partitions = out.emplace_back();
    for (std::int32_t index : topic.partitions) {
      const Lookup found = topics.find(key_of(topic), index);
      partitions.push_back({found.at, found.error});
    }
  }
  return out;
}

}  // namespace weir::broker::handlers
