// Draws from a run's randomness.
#pragma once

#include <cstdint>
#include <initializer_list>

#include "base/time.h"
#include "rt/random.h"

namespace weir::sim {

/// The rate, per million, of what happens every time.
inline constexpr std::uint32_t kAlways = 1'000'000;

inline bool happens(rt::Random& random, std::uint32_t ppm) {
  return ppm > 0 && random.below(kAlways) < ppm;
}

template <class T>
T pick(rt::Random& random, std::initializer_list<T> choices) {
  return choices.begin()[random.below(choices.size())];
}

/// Draws a duration, both ends included.
inline Duration between(rt::Random& random, Duration min, Duration max) {
  const auto width = static_cast<std::uint64_t>((max - min).count()) + 1;
  return min + Duration(static_cast<std::int64_t>(random.below(width)));
}

}  // namespace weir::sim
