// A delegation token (KIP-48), and its record (docs/formats/security.md).
//
// A token is a SCRAM user for a limited time: its name is its id, and its password is its HMAC in
// base64. The HMAC is derived from the id and the brokers' secret key, and is never stored.
// Tests: credential_golden_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/credential.h"
#include "base/secret.h"

namespace weir::auth {

/// A token borrows all its texts, so that thousands can be searched without a copy.
struct DelegationToken {
  std::string_view id;
  /// These are whole principals. The renewers are joined by `join_renewers`.
  std::string_view owner;
  std::string_view requester;
  std::string_view renewers;
  /// These are milliseconds since 1970. A renewal moves `expires_ms` up to `expires_ms_max`.
  std::int64_t issued_ms = 0;
  std::int64_t expires_ms = 0;
  std::int64_t expires_ms_max = 0;
  std::string_view hmac_digest;
  /// Each of these is the value of a credential's record.
  std::string_view sha256_credential;
  std::string_view sha512_credential;

  std::vector<std::string_view> renewer_list() const;
  /// Whether the principal is the owner, the requester or a renewer.
  bool is_held_by(std::string_view principal) const;
  std::optional<Credential> credential(ScramMechanism mechanism) const;
};

/// No principal may be empty or hold a zero byte.
std::string join_renewers(const std::vector<std::string>& principals);

Secret token_hmac(const Secret& secret_key, std::string_view id);
std::string hmac_digest(const Secret& hmac);

/// The record's key is the id. No text may be longer than kFieldBytesMax.
std::string token_value(const DelegationToken& token);
struct TokenRecord {
  std::string_view key;
  std::string_view value;
};
std::optional<DelegationToken> parse_token(TokenRecord record);

}  // namespace weir::auth
