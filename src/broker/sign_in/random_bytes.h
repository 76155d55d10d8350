// Random bytes for salts, nonces and keys. The real source is the kernel's, which is fit for that.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "base/bytes.h"
#include "rt/random.h"

namespace weir::broker {

inline std::string random_bytes(rt::Random& random, std::size_t count) {
  std::string bytes;
  while (bytes.size() < count) {
    const std::uint64_t word = random.next();
    bytes += as_text(std::as_bytes(std::span(&word, 1)));
  }
  bytes.resize(count);
  return bytes;
}

}  // namespace weir::broker
