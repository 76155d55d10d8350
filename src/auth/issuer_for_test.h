// For tests: an issuer that signs any token with RS256 and the key of crypto/key_for_test.h.
#pragma once

#include <string>
#include <string_view>

#include "crypto/base64.h"
#include "crypto/key_for_test.h"
#include "crypto/rsa.h"

namespace weir::auth {

inline constexpr std::string_view kTestModulus =
    "vXXSRmClhfL9Y1E246bDD6ODH1iNPJZ8FBTmJCp8GIHGLkK90nD5SbQKpdTCV_d3Df5w7mCGKJIOJ5SZ960pOUo9-oNq"
    "U4EGKTMXUHcFxmJR2on2b8yV1CvZlhjgcr9T8GNCF98_hbg-WvBo6vg-qN98Ou0YioWQHKPqY1NotQwdW4yWqUwp6SEL"
    "MCs-9NULYKz6v76wD3TsUu8SrNBYTqAc1P3o2beE3Fguptd_5iNX8FGFNQYs9sC9MjMo5mK-rp4xzPwa29H7id7RvMNY"
    "JcEsbQIeONlJQ-JftWxI9WK89HjBKeae_GBTGHohcjIuLDtX_EdDL4jR4wCdlGZuSQ";

/// `fields` are further members of the key.
inline std::string test_jwks(std::string_view fields = R"("kid": "one")") {
  return R"({"keys": [{"kty": "RSA", "e": "AQAB", "n": ")" + std::string(kTestModulus) + "\", " +
         std::string(fields) + "}]}";
}

inline std::string base64url(std::string_view text) {
  return crypto::base64_encode(as_bytes(text), crypto::Base64::url_safe);
}

struct TestToken {
  std::string header = R"({"alg": "RS256", "kid": "one"})";
  std::string claims;
};

inline std::string signed_token(const TestToken& token) {
  const std::string text = base64url(token.header) + "." + base64url(token.claims);
  const Secret key{std::string(crypto::kTestPrivateKey)};
  return text + "." + base64url(crypto::rsa_sha256_signature(key, as_bytes(text)).value());
}

}  // namespace weir::auth
