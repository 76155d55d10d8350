#include "broker/config/listener_values.h"

#include <vector>

namespace weir::broker::config {
namespace {

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return lower;
}

}  // namespace

const std::string* listener_value(const StaticValues& given, ListenerScope scope,
                                  std::string_view key) {
  const std::string of_listener = "listener.name." + lower_case(scope.listener) + ".";
  std::vector<std::string> prefixes = {of_listener, ""};
  if (!scope.mechanism.empty())
    prefixes.insert(prefixes.begin(), of_listener + lower_case(scope.mechanism) + ".");
  for (std::string& name : prefixes)
    if (const auto at = given.find(name.append(key)); at != given.end()) return &at->second;
  return nullptr;
}

}  // namespace weir::broker::config
