#include "auth/scram_mechanism.h"

#include <utility>

namespace weir::auth {
namespace {

std::string text_of(Bytes bytes) { return std::string(as_text(bytes)); }

}  // namespace

std::string_view to_string(ScramMechanism mechanism) {
  return mechanism == ScramMechanism::sha256 ? "SCRAM-SHA-256" : "SCRAM-SHA-512";
}

std::optional<ScramMechanism> scram_mechanism_of(std::string_view name) {
  for (const ScramMechanism mechanism : kScramMechanisms)
    if (to_string(mechanism) == name) return mechanism;
  return std::nullopt;
}

std::optional<ScramMechanism> scram_mechanism_of(int number) {
  for (const ScramMechanism mechanism : kScramMechanisms)
    if (std::to_underlying(mechanism) == number) return mechanism;
  return std::nullopt;
}

std::size_t digest_bytes(ScramMechanism mechanism) {
  return mechanism == ScramMechanism::sha256 ? sizeof(crypto::Sha256) : sizeof(crypto::Sha512);
}

std::string digest(ScramMechanism mechanism, std::string_view text) {
  if (mechanism == ScramMechanism::sha256) return text_of(crypto::sha256(as_bytes(text)));
  return text_of(crypto::sha512(as_bytes(text)));
}

std::string hmac(ScramMechanism mechanism, const crypto::HmacInput& input) {
  if (mechanism == ScramMechanism::sha256) return text_of(crypto::hmac_sha256(input));
  return text_of(crypto::hmac_sha512(input));
}

Result<std::string> pbkdf2(ScramMechanism mechanism, const crypto::Pbkdf2Input& input) {
  const auto as_string = [](const auto& key) -> Result<std::string> {
    if (!key) return std::unexpected(key.error());
    return text_of(*key);
  };
  if (mechanism == ScramMechanism::sha256) return as_string(crypto::pbkdf2_sha256(input));
  return as_string(crypto::pbkdf2_sha512(input));
}

}  // namespace weir::auth
