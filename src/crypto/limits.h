// Limits of the layer `crypto`.
#pragma once

#include <cstddef>
#include <cstdint>

namespace weir::crypto::limits {

/// A peer may name the iteration count; ten million rounds are seconds of work.
inline constexpr std::uint32_t pbkdf2_iterations_max = 10'000'000;
/// The size limit of passwords and salts, in bytes; OpenSSL counts both in `int`.
inline constexpr std::size_t pbkdf2_input_bytes_max = std::size_t{1} << 20;
/// Longest text that is decoded.
inline constexpr std::size_t base64_text_bytes_max = std::size_t{64} << 20;

/// RSA keys of issuers have 2,048 to 8,192 bits (RFC 7518, section 3.3). The upper bounds limit the
/// time that one verification takes.
inline constexpr int rsa_modulus_bytes_min = 256;
inline constexpr std::size_t rsa_modulus_bytes_max = 1'025;
inline constexpr std::size_t rsa_exponent_bytes_max = 8;

/// Longest PEM text of a key.
inline constexpr std::size_t pem_bytes_max = std::size_t{64} << 10;

}  // namespace weir::crypto::limits
