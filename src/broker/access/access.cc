#include "broker/access/access.h"

#include <initializer_list>
#include <utility>

#include "broker/deadlines.h"

namespace weir::broker {

bool Access::allows(Operation operation, Resource resource) const {
  const Authorizer* authorizer = broker_.authorizer();
  return authorizer == nullptr || authorizer->allows(context_, operation, resource);
}

KafkaError Access::check(Operation operation, Resource resource) const {
  if (allows(operation, resource)) return KafkaError::none;
  switch (resource.type) {
    case ResourceType::topic: return KafkaError::topic_authorization_failed;
    case ResourceType::group: return KafkaError::group_authorization_failed;
    case ResourceType::cluster: return KafkaError::cluster_authorization_failed;
    case ResourceType::transactional_id: return KafkaError::transactional_id_authorization_failed;
  }
  return KafkaError::unknown_server_error;
}

KafkaError Access::check_topic(TopicRight right, std::string_view name) const {
  if (right.on_cluster_ && allows(*right.on_cluster_, Resource::cluster())) return KafkaError::none;
  if (!right.on_topic_) return KafkaError::cluster_authorization_failed;
  return check(*right.on_topic_, Resource::topic(name));
}

std::int32_t Access::operations_on(Resource resource) const {
  using enum Operation;
  const auto allowed = [&](std::initializer_list<Operation> operations) {
    std::int32_t bits = 0;
    for (const Operation operation : operations)
      if (allows(operation, resource)) bits |= 1 << std::to_underlying(operation);
    return bits;
  };
  switch (resource.type) {
    case ResourceType::topic:
      return allowed(
          {read, write, create, remove, alter, describe, describe_configs, alter_configs});
    case ResourceType::group:
      return allowed({read, remove, describe, describe_configs, alter_configs});
    case ResourceType::cluster:
      // Anybody may ask about the cluster, so the bit field has a check of its own.
      if (!allows(describe, resource)) return 0;
      return allowed({create, alter, describe, cluster_action, describe_configs, alter_configs,
                      idempotent_write});
    case ResourceType::transactional_id: return allowed({write, describe});
  }
  return 0;
}

rt::Task<Result<void>> Access::barrier(std::vector<api::NamedTopic> about) const {
  return broker_.engine().barrier(
      deadline_.value_or(deadline_of(context_.api_key, context_.arrived)), std::move(about));
}

}  // namespace weir::broker
