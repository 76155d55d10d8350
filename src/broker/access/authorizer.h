// Authorizer: the one function that decides whether a client may do something.
//
// Operations and types of resources have the numbers of Kafka's ACLs (KIP-140). Handlers ask
// through `Access`. Tests: access_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "broker/request_context.h"

namespace weir::broker {

enum class Operation : std::uint8_t {
  read = 3,
  write = 4,
  create = 5,
  /// Kafka calls it DELETE.
  remove = 6,
  alter = 7,
  describe = 8,
  cluster_action = 9,
  describe_configs = 10,
  alter_configs = 11,
  idempotent_write = 12,
};

enum class ResourceType : std::uint8_t { topic = 2, group = 3, cluster = 4, transactional_id = 5 };

/// What an operation is done to. It need not exist, and it borrows its name.
struct Resource {
  ResourceType type;
  /// Without a name, the question is whether the operation is allowed on any resource of the type.
  std::optional<std::string_view> name;

  static Resource topic(std::string_view name) { return {ResourceType::topic, name}; }
  static Resource any_topic() { return {ResourceType::topic, std::nullopt}; }
  static Resource group(std::string_view id) { return {ResourceType::group, id}; }
  static Resource cluster() { return {ResourceType::cluster, "kafka-cluster"}; }
  static Resource transactional_id(std::string_view id) {
    return {ResourceType::transactional_id, id};
  }
};

class Authorizer {
 public:
  virtual ~Authorizer() = default;

  /// Runs on the engine's loop, for every partition of a Produce or Fetch, and may be asked the
  /// same question several times for one request.
  virtual bool allows(const RequestContext& context, Operation operation,
                      Resource resource) const = 0;
};

}  // namespace weir::broker
