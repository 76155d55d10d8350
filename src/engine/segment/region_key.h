// RegionKey: names a region by its object and by the byte at which it starts there. The key with
// byte 0 also stands for the object as a whole. Tested in fetch/cache_test.cc.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>

#include "state/state.h"

namespace weir::engine {

/// In place of a first byte, this names all records of an object together.
inline constexpr std::uint64_t kWholeObject = ~0ull;

struct RegionKey {
  std::uint64_t position = 0;  // The entry's position, or where the segment was born.
  std::uint64_t tag = 0;       // The entry's nonce tag, or the low half of the segment's writer.
  std::uint64_t counter = 0;   // All ones for an entry, or the segment's counter.
  std::uint64_t first_byte = 0;

  friend auto operator<=>(const RegionKey&, const RegionKey&) = default;
  static RegionKey of(const state::ObjectRef& object, std::uint64_t first_byte);
  static RegionKey of(const state::SpanInfo& span) { return of(span.object, span.first_byte); }
};

struct RegionKeyHash {
  std::size_t operator()(const RegionKey& key) const noexcept;
};

}  // namespace weir::engine
