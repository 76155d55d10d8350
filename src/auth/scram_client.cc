#include "auth/scram_client.h"

#include "auth/credential.h"
#include "auth/sasl_text.h"
#include "auth/scram_proof.h"
#include "base/narrow.h"
#include "base/units.h"
#include "crypto/base64.h"

namespace weir::auth {
namespace {

/// Redpanda allows more iterations than Kafka. This many still take less than a few seconds.
constexpr std::int64_t kServerIterationsMax = 1'000'000;

std::unexpected<Error> distrust(std::string_view why) {
  return fail(ErrorCode::corrupt, "the broker's SCRAM message " + std::string(why));
}

}  // namespace

std::string ScramClient::first_without_header() const {
  return "n=" + escape_name(options_.user) + ",r=" + options_.nonce +
         (options_.is_token ? ",tokenauth=true" : "");
}

std::string ScramClient::first() const { return "n,," + first_without_header(); }

Result<std::string> ScramClient::prove(std::string_view server_first) {
  if (server_first.size() > kScramMessageBytesMax) return distrust("is too long");
  std::string_view rest = server_first;
  const std::string_view nonce = take_attribute(rest, 'r').value_or("");
  if (!is_nonce(nonce) || !nonce.starts_with(options_.nonce) || nonce == options_.nonce)
    return distrust("does not continue our nonce");
  const auto salt = crypto::base64_decode(take_attribute(rest, 's').value_or(""));
  if (!salt || salt->empty()) return distrust("has no valid salt");
  // With few iterations, a false server could guess the password from the proof.
  const std::int64_t iterations = parse_integer(take_attribute(rest, 'i').value_or("")).value_or(0);
  if (iterations < kIterationsMin || iterations > kServerIterationsMax)
    return distrust("asks for too few or too many iterations");

  const ScramMechanism mechanism = options_.mechanism;
  SaltedPassword own;
  SaltedPassword& salted = options_.salted ? *options_.salted : own;
  if (salted.salt != as_text(*salt) || salted.iterations != iterations) {
    const auto rounds = narrow<std::uint32_t>(iterations);
    Result<std::string> value = pbkdf2(
        mechanism,
        {.password = as_bytes(options_.password.reveal()), .salt = *salt, .iterations = rounds});
    if (!value) return std::unexpected(value.error());
    salted = {std::string(as_text(*salt)), rounds, Secret(std::move(*value))};
  }
  const ScramKeys keys = keys_of(mechanism, salted.value.reveal());
  const std::string without_proof = "c=biws,r=" + std::string(nonce);
  const std::string transcript =
      first_without_header() + "," + std::string(server_first) + "," + without_proof;
  server_signature_ = signature(mechanism, keys.server, transcript);
  const std::string proof = masked(client_key_of(mechanism, salted.value.reveal()).reveal(),
                                   as_bytes(signature(mechanism, keys.stored, transcript)));
  return without_proof + ",p=" + crypto::base64_encode(as_bytes(proof));
}

Result<void> ScramClient::verify(std::string_view server_final) const {
  ENSURE(!server_signature_.empty());
  const auto given = crypto::base64_decode(take_attribute(server_final, 'v').value_or(""));
  if (!given || !crypto::equal_in_constant_time(*given, as_bytes(server_signature_)))
    return distrust("does not prove that it knows the password");
  return {};
}

}  // namespace weir::auth
