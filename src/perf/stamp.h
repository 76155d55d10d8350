// The time at which a record was due, written into its value, for a consumer of the same process.
//
// Tests: load_test.cc.
#pragma once

#include <optional>

#include "base/endian.h"
#include "base/time.h"

namespace weir::perf {

inline constexpr std::size_t kStampBytes = 8;

/// Writes the time into `value`, which must have room for it.
inline void put_stamp(MutableBytes value, MonoTime due) {
  store_be<std::int64_t>(value, 0, due.time_since_epoch().count());
}
/// Reads the time back; returns nothing if the value is too short to hold one.
inline std::optional<MonoTime> stamp_of(Bytes value) {
  if (value.size() < kStampBytes) return std::nullopt;
  return MonoTime(Duration(load_be<std::int64_t>(value, 0)));
}

}  // namespace weir::perf
