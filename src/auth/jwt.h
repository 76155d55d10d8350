// The check of a signed JSON web token (RFC 7519, RFC 7515).
//
// Only the issuer's keys count: a key that the token names or carries is ignored, and there is no
// algorithm without a public key. No claim is read before the signature has been verified.
// Tests: jwt_test.cc, oauth_fuzz.cc.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "auth/key_set.h"
#include "base/result.h"
#include "base/time.h"

namespace weir::auth {

struct JwtRules {
  /// Without an issuer, or without audiences, that claim is not checked.
  std::optional<std::string> issuer;
  std::vector<std::string> audiences;
  Duration clock_skew{};
  /// This claim names the user. A dot leads into a nested object.
  std::string user_claim = "sub";
};

struct Bearer {
  std::string user;
  /// This lies after `now`, because the skew is added for a token that needs it.
  WallMillis expires;
};

/// Takes up to a millisecond per key. Errors, which repeat nothing of the token: not_found if none
/// of the keys has signed it, which newer keys may change; otherwise invalid_argument.
Result<Bearer> check_jwt(std::string_view token, const KeySet& keys, const JwtRules& rules,
                         WallMillis now);

}  // namespace weir::auth
