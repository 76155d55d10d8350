// Limits of credentials, tokens and the messages of SASL.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::auth {

/// These are Kafka's bounds, and the lower one is the default.
inline constexpr std::uint32_t kIterationsMin = 4'096;
inline constexpr std::uint32_t kIterationsMax = 16'384;

inline constexpr std::size_t kUserBytesMax = 512;
inline constexpr std::size_t kPasswordBytesMax = 1'024;
inline constexpr std::size_t kSaltBytesMax = 256;
/// A user name may triple when it is escaped, and may be sent twice.
inline constexpr std::size_t kScramMessageBytesMax = 4'096;
static_assert(kScramMessageBytesMax > 6 * kUserBytesMax);

/// The header of a token is parsed before anything is known about its sender.
inline constexpr std::size_t kJwtBytesMax = std::size_t{32} << 10;
inline constexpr std::size_t kJwtHeaderBytesMax = std::size_t{4} << 10;
/// Further keys of an issuer are left out.
inline constexpr std::size_t kIssuerKeysMax = 100;
inline constexpr std::size_t kKeySetBytesMax = std::size_t{1} << 20;

/// Made-up credentials imitate at most this many sorts of real ones.
inline constexpr std::size_t kDecoyShapesMax = 64;

}  // namespace weir::auth
