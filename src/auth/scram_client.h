// ScramClient: the client's side of one SCRAM exchange (RFC 5802), as a pure machine.
//
// Send `first`, pass the answer to `prove`, send its result, and pass that answer to `verify`.
// Like Kafka's Java client, it hashes the password as typed. Errors are corrupt: the server has
// not kept to the protocol, or does not know the password. Tests: scram_test.cc, scram_fuzz.cc.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "auth/scram_mechanism.h"
#include "base/result.h"
#include "base/secret.h"

namespace weir::auth {

/// Whoever signs in often with one password and mechanism keeps this, to run PBKDF2 only once.
struct SaltedPassword {
  std::string salt;
  std::uint32_t iterations = 0;
  Secret value;
};

class ScramClient {
 public:
  struct Options {
    ScramMechanism mechanism = ScramMechanism::sha256;
    std::string user;
    Secret password;
    /// The nonce is random and printable and has no comma; hexadecimal digits will do.
    std::string nonce;
    /// The user is the id of a delegation token, and the password is its HMAC in base64.
    bool is_token = false;
    /// If given, it outlives the exchange, which uses or replaces it.
    SaltedPassword* salted = nullptr;
  };
  explicit ScramClient(Options options) : options_(std::move(options)) {}

  std::string first() const;
  /// Runs PBKDF2, which takes milliseconds.
  Result<std::string> prove(std::string_view server_first);
  Result<void> verify(std::string_view server_final) const;

 private:
  std::string first_without_header() const;

  Options options_;
  std::string server_signature_;
};

}  // namespace weir::auth
