// SaslClient: what a client says in one sign-in, as a pure machine for PLAIN and SCRAM.
//
// Send `first`, then pass each answer to `next` and send its result, until there is none.
// Tests: sign_in_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "auth/scram_client.h"
#include "base/result.h"
#include "base/secret.h"

namespace weir::client {

struct Credentials {
  std::string user;
  Secret password;
  /// Without a SCRAM mechanism, it is PLAIN.
  std::optional<auth::ScramMechanism> scram = auth::ScramMechanism::sha256;
  /// The user is the id of a delegation token, and the password is its HMAC.
  bool is_token = false;

  std::string_view mechanism() const { return scram ? to_string(*scram) : "PLAIN"; }
};

class SaslClient {
 public:
  /// `nonce` is random, printable and without a comma. `salted` outlives this object.
  SaslClient(const Credentials& credentials, std::string nonce, auth::SaltedPassword& salted);

  const std::string& first() const { return first_.reveal(); }
  /// Errors: corrupt (the broker has not proved that it knows the password).
  Result<std::optional<std::string>> next(std::string_view answer);

 private:
  Secret first_;
  std::optional<auth::ScramClient> scram_;
  bool has_proved_ = false;
};

/// Makes the error for a sign-in that no other attempt, and no other broker, would let pass.
Error sign_in_failure(std::string_view reason);
bool is_sign_in_failure(const Error& error);

}  // namespace weir::client
