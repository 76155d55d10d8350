// The two SCRAM mechanisms (RFC 5802, RFC 7677), and the functions in which they differ.
//
// Digests and keys are strings of raw bytes. Tests: scram_test.cc.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/result.h"
#include "crypto/digest.h"

namespace weir::auth {

/// The numbers are those of Kafka's protocol, and they are stored.
enum class ScramMechanism : std::uint8_t { sha256 = 1, sha512 = 2 };
inline constexpr std::array kScramMechanisms = {ScramMechanism::sha256, ScramMechanism::sha512};

/// Gives the name in SASL, such as "SCRAM-SHA-256".
std::string_view to_string(ScramMechanism mechanism);
std::optional<ScramMechanism> scram_mechanism_of(std::string_view name);
std::optional<ScramMechanism> scram_mechanism_of(int number);

std::size_t digest_bytes(ScramMechanism mechanism);
std::string digest(ScramMechanism mechanism, std::string_view text);
std::string hmac(ScramMechanism mechanism, const crypto::HmacInput& input);
/// Takes milliseconds, so a broker calls it only on its workers.
Result<std::string> pbkdf2(ScramMechanism mechanism, const crypto::Pbkdf2Input& input);

}  // namespace weir::auth
