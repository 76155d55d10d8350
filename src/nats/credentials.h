// Credentials: a `.creds` file, which holds a user's JWT and the NKey seed that proves it is ours.
//
// An NKey is an Ed25519 key in base32, between a byte for its kind and a CRC-16.
// Source: https://docs.nats.io/running-a-nats-service/configuration/securing_nats/auth_intro
//
// Tests: sign_in_test.cc.
#pragma once

#include <optional>
#include <string>

#include "base/secret.h"
#include "base/time.h"
#include "crypto/ed25519.h"
#include "rt/files.h"

namespace weir::nats {

struct Credentials {
  /// A file with a seed alone has no JWT.
  Secret jwt;
  crypto::Ed25519Seed seed{};
  std::optional<WallMillis> expires;
};

/// The error, `configuration`, says what the file lacks and repeats nothing of it.
Result<Credentials> parse_credentials(std::string_view text);
/// Blocks. The error names the file.
Result<Credentials> read_credentials(rt::FileSystem& files, const std::string& path);

struct Proof {
  /// The public key begins with U.
  std::string nkey;
  std::string signature;
};
Result<Proof> sign_nonce(const Credentials& credentials, std::string_view nonce);

}  // namespace weir::nats
