// The client's message of SASL OAUTHBEARER (RFC 7628, section 3.1). jwt.h checks its token.
//
// Tests: jwt_test.cc, oauth_fuzz.cc.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"

namespace weir::auth {

struct BearerMessage {
  /// The token borrows from the message, and is a secret.
  std::string_view token;
  /// If this is not empty, it must be the token's user.
  std::string acts_as;
};

/// Extensions (KIP-342) are ignored. Errors: invalid_argument, which repeats none of the text.
Result<BearerMessage> parse_bearer_message(std::string_view message);

}  // namespace weir::auth
