// Credential: what a cluster keeps to recognise a password, and its record
// (docs/formats/security.md). SCRAM and PLAIN are both checked against it.
//
// RFC 5802 wants passwords normalised with SASLprep. Some clients do that, but Java, librdkafka and
// most others hash the bytes as typed. Where the two forms differ, a credential therefore holds the
// keys of both, under one salt. Functions that take a password run PBKDF2, which takes
// milliseconds. Tests: credential_test.cc, credential_golden_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/scram_mechanism.h"
#include "auth/sign_in_limits.h"
#include "base/result.h"
#include "base/secret.h"

namespace weir::auth {

/// A new salt should be this many random bytes.
inline constexpr std::size_t kSaltBytes = 32;

/// How a password is hashed. None of this is secret.
struct Salting {
  ScramMechanism mechanism = ScramMechanism::sha256;
  std::string salt;
  std::uint32_t iterations = kIterationsMin;
};

struct ScramKeys {
  Secret stored;
  Secret server;
};

struct Credential {
  Salting salting;
  /// The first keys belong to the password as typed, and any others to its normalised form.
  std::vector<ScramKeys> keys;
  /// The serial outlasts changes of the password, but not the deletion of the credential.
  std::uint64_t serial = 0;
};

/// Errors of these two: invalid_argument, with a sentence for whoever made the choice.
Result<void> check_user_name(std::string_view user);
Result<void> check_new_password(const Secret& password);

/// Returns the field `salted_password` of AlterUserScramCredentials. If SASLprep changes the
/// password, it is two digests long. Only weir understands that; Apache Kafka needs the first
/// digest alone. Errors: invalid_argument.
Result<Secret> salt_password(const Salting& salting, const Secret& password);
/// These two make a credential. Errors: invalid_argument, which never repeats a secret.
Result<Credential> credential_of_salted(Salting salting, const Secret& salted_password);
Result<Credential> credential_of_password(Salting salting, const Secret& password);
bool password_matches(const Credential& credential, const Secret& password);

/// These two derive the keys of RFC 5802, section 3, from one salted password.
Secret client_key_of(ScramMechanism mechanism, std::string_view salted_password);
ScramKeys keys_of(ScramMechanism mechanism, std::string_view salted_password);

struct CredentialName {
  std::string_view user;
  ScramMechanism mechanism;
};
/// The user's name must not be longer than kUserBytesMax.
std::string credential_key(CredentialName name);
std::string credential_value(const Credential& credential);
/// The name borrows from `key`.
std::optional<CredentialName> parse_credential_key(std::string_view key);
std::optional<Credential> parse_credential(ScramMechanism mechanism, std::string_view value);

}  // namespace weir::auth
