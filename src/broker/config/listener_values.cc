#include "broker/config/listener_values.h"

namespace weir::broker::config {
namespace {

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return lower;
}

}  // namespace

std::string prefix_of(ListenerScope scope) {
  const std::string prefix = "listener.name." + lower_case(scope.listener) + ".";
  return scope.mechanism.empty() ? prefix : prefix + lower_case(scope.mechanism) + ".";
}

const std::string* listener_value(const StaticValues& given, ListenerScope scope,
                                  std::string_view key) {
  for (std::string name : {prefix_of(scope), prefix_of({scope.listener}), std::string()})
    if (const auto at = given.find(name.append(key)); at != given.end()) return &at->second;
  return nullptr;
}

}  // namespace weir::broker::config
