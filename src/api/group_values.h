// The values of groups that requests carry and an engine stores unchanged.
#pragma once

#include <cstdint>
#include <string>

#include "base/bytes.h"

namespace weir::api {

/// These numbers are stored, so they never change.
enum class GroupKind : std::uint8_t { classic = 1, consumer = 2 };

/// What a classic member offers to speak: opaque to the state.
struct OfferedProtocol {
  std::string name;
  SharedBytes metadata;

  friend bool operator==(const OfferedProtocol&, const OfferedProtocol&) = default;
};

}  // namespace weir::api
