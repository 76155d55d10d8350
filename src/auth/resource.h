// Operations and the resources that they are done to, with the numbers of Kafka's ACLs (KIP-140).
//
// Tests: acl_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace weir::auth {

enum class Operation : std::uint8_t {
  /// An ACL may name all operations; a request never asks for that.
  all = 2,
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
  create_tokens = 13,
  describe_tokens = 14,
  two_phase_commit = 15,
};

enum class ResourceType : std::uint8_t {
  topic = 2,
  group = 3,
  cluster = 4,
  transactional_id = 5,
  delegation_token = 6,
  user = 7,
};

inline constexpr std::string_view kClusterName = "kafka-cluster";

/// What an operation is done to. It need not exist, and it borrows its name.
struct Resource {
  ResourceType type;
  /// Without a name, the question is whether the operation is allowed on any resource of the type.
  std::optional<std::string_view> name;

  static Resource topic(std::string_view name) { return {ResourceType::topic, name}; }
  static Resource any_topic() { return {ResourceType::topic, std::nullopt}; }
  static Resource group(std::string_view id) { return {ResourceType::group, id}; }
  static Resource cluster() { return {ResourceType::cluster, kClusterName}; }
  static Resource transactional_id(std::string_view id) {
    return {ResourceType::transactional_id, id};
  }
  static Resource delegation_token(std::string_view id) {
    return {ResourceType::delegation_token, id};
  }
  /// The name is a whole principal, as in "User:alice".
  static Resource user(std::string_view principal) { return {ResourceType::user, principal}; }
};

/// These give the names that people read and write: "describe-configs", "transactional-id".
std::string_view to_string(Operation operation);
std::string_view to_string(ResourceType type);

/// These return nothing for a number that names no single operation or type, such as ANY.
std::optional<Operation> operation_of(int number);
std::optional<ResourceType> resource_type_of(int number);

}  // namespace weir::auth
