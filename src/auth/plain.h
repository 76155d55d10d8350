// The one message of SASL PLAIN (RFC 4616). `password_matches` in credential.h checks it.
//
// Tests: plain_test.cc, plain_fuzz.cc.
#pragma once

#include <string>
#include <string_view>

#include "base/result.h"
#include "base/secret.h"

namespace weir::auth {

struct Login {
  std::string user;
  Secret password;
};

std::string plain_message(const Login& login);
/// Errors: invalid_argument, which repeats nothing of the message.
Result<Login> parse_plain(std::string_view message);

}  // namespace weir::auth
