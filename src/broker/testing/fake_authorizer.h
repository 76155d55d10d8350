// FakeAuthorizer: notes what it is asked, like "read topic t", and denies what a test lists.
#pragma once

#include <algorithm>
#include <array>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "broker/access/authorizer.h"

namespace weir::broker::testing {

class FakeAuthorizer final : public Authorizer {
 public:
  std::set<std::string> denied;
  /// Each question stands here once, in the order in which they were first asked.
  mutable std::vector<std::string> asked;

  bool allows(const RequestContext&, Operation operation, Resource resource) const override {
    constexpr std::array kOperations = {
        "read",          "write",          "create",           "delete",        "alter",
        "describe",      "cluster_action", "describe_configs", "alter_configs", "idempotent_write",
        "create_tokens", "describe_tokens"};
    constexpr std::array kTypes = {
        " topic ", " group ", " cluster", " transactional_id ", " delegation_token ", " user "};
    std::string question =
        kOperations.at(std::to_underlying(operation) - std::to_underlying(Operation::read));
    question +=
        kTypes.at(std::to_underlying(resource.type) - std::to_underlying(ResourceType::topic));
    if (resource.type != ResourceType::cluster) question += resource.name.value_or("(any)");
    if (std::ranges::find(asked, question) == asked.end()) asked.push_back(question);
    return !denied.contains(question);
  }
};

}  // namespace weir::broker::testing
