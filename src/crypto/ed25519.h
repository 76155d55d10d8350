// Ed25519 (RFC 8032): signatures with a key that is given by its seed.
//
// Tests: nats/sign_in_test.cc.
#pragma once

#include <array>
#include <cstddef>

#include "base/bytes.h"
#include "base/result.h"

namespace weir::crypto {

using Ed25519Seed = std::array<std::byte, 32>;

struct Ed25519Signature {
  std::array<std::byte, 32> public_key;
  std::array<std::byte, 64> signature;
};

/// Errors: unsupported, if OpenSSL is configured without this algorithm.
Result<Ed25519Signature> ed25519_sign(const Ed25519Seed& seed, Bytes message);

}  // namespace weir::crypto
