// Names of header fields, properties of profiles and values of switches are case-insensitive.
#pragma once

#include <string>
#include <string_view>

namespace weir::objstore::aws {

inline std::string lower(std::string_view text) {
  std::string out(text);
  for (char& c : out)
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  return out;
}

}  // namespace weir::objstore::aws
