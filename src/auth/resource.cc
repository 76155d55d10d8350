#include "auth/resource.h"

#include <array>
#include <utility>

namespace weir::auth {
namespace {

/// Both lists begin with this number.
constexpr int kFirst = 2;
constexpr std::array<std::string_view, 14> kOperations = {"all",
                                                          "read",
                                                          "write",
                                                          "create",
                                                          "delete",
                                                          "alter",
                                                          "describe",
                                                          "cluster-action",
                                                          "describe-configs",
                                                          "alter-configs",
                                                          "idempotent-write",
                                                          "create-tokens",
                                                          "describe-tokens",
                                                          "two-phase-commit"};
constexpr std::array<std::string_view, 6> kTypes = {
    "topic", "group", "cluster", "transactional-id", "delegation-token", "user"};

}  // namespace

std::string_view to_string(Operation operation) {
  return kOperations.at(std::to_underlying(operation) - kFirst);
}

std::string_view to_string(ResourceType type) {
  return kTypes.at(std::to_underlying(type) - kFirst);
}

std::optional<Operation> operation_of(int number) {
  if (number < kFirst || number >= kFirst + std::ssize(kOperations)) return std::nullopt;
  return static_cast<Operation>(number);
}

std::optional<ResourceType> resource_type_of(int number) {
  if (number < kFirst || number >= kFirst + std::ssize(kTypes)) return std::nullopt;
  return static_cast<ResourceType>(number);
}

}  // namespace weir::auth
