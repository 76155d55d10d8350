// Limits of the layer `rt/tls`, named with units.
#pragma once

#include <cstddef>

namespace weir::rt::tls {

/// TLS puts at most this much into one record, and adds less than the overhead to it.
inline constexpr std::size_t kRecordBytes = std::size_t{16} << 10;
inline constexpr std::size_t kRecordOverheadBytes = 64;
/// Large transfers reach the inner stream in pieces of this size, which stay in the processor's
/// cache.
inline constexpr std::size_t kPieceBytes = std::size_t{128} << 10;
/// A stream that waits for a small message holds this much for its input.
inline constexpr std::size_t kIdleInputBytes = std::size_t{4} << 10;

static_assert(kPieceBytes % kRecordBytes == 0);

}  // namespace weir::rt::tls
