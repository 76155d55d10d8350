#include "api/catalog.h"

#include <algorithm>

namespace weir::api {

const std::string* find_config(const ConfigMap& configs, std::string_view key) {
  auto at = std::lower_bound(configs.begin(), configs.end(), key,
                             [](const auto& pair, std::string_view k) { return pair.first < k; });
  return at != configs.end() && at->first == key ? &at->second : nullptr;
}

}  // namespace weir::api
