// KeySet: the public keys of an issuer of tokens, read from a JWKS (RFC 7517).
//
// A set never changes, so any thread may use it. Tests: jwt_test.cc, oauth_fuzz.cc.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "crypto/public_key.h"

namespace weir::auth {

struct IssuerKey {
  /// Either of these two is empty if the issuer does not give it.
  std::string id;
  std::string algorithm;
  crypto::PublicKey key;
};
using KeySet = std::vector<IssuerKey>;

/// Leaves out keys that are not for signatures, of unknown kinds, or weak. Errors: corrupt, also if
/// no key is left; too_large.
Result<KeySet> parse_key_set(std::string_view jwks);

}  // namespace weir::auth
