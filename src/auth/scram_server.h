// ScramServer: the server's side of one SCRAM exchange (RFC 5802), as a pure machine.
//
// The order is `begin`, `challenge`, `finish`, each once. Between the first two the caller finds
// the credential of `user`, or a decoy. No step runs PBKDF2. Errors are invalid_argument; their
// messages repeat nothing that the client sent. Tests: scram_test.cc, scram_fuzz.cc.
#pragma once

#include <string>
#include <string_view>

#include "auth/credential.h"
#include "base/result.h"

namespace weir::auth {

class ScramServer {
 public:
  static Result<ScramServer> begin(std::string_view client_first);

  const std::string& user() const { return user_; }
  /// Whether `user` is the id of a delegation token (KIP-48).
  bool names_token() const { return names_token_; }

  /// Returns the server's first message. `nonce` is printable, has no comma, and is never reused:
  /// that alone makes a recorded exchange worthless.
  std::string challenge(Credential credential, std::string_view nonce);
  /// Returns the server's last message if the client has proved that it knows the password.
  Result<std::string> finish(std::string_view client_final) const;

 private:
  ScramServer() = default;
  Result<void> check_echo(std::string_view without_proof) const;

  std::string header_;
  std::string user_;
  bool names_token_ = false;
  std::string nonce_;
  std::string transcript_;
  Credential credential_;
};

}  // namespace weir::auth
