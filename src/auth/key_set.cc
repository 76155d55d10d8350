#include "auth/key_set.h"

#include <utility>

#include "auth/sign_in_limits.h"
#include "crypto/base64.h"
#include "http/json_fields.h"

namespace weir::auth {
namespace {

using crypto::PublicKey;

/// The fields of one key of the set.
struct KeyFields {
  const http::JsonFields& set;
  std::string prefix;

  std::string_view text(const char* name) const { return set.text(prefix + name); }
  /// A number that does not decode is empty, which no key accepts.
  std::vector<std::byte> number(const char* name) const {
    // The RFC forbids padding, but there are issuers that add it.
    const std::string_view digits = text(name).substr(0, text(name).find('='));
    return crypto::base64_decode(digits, crypto::Base64::url_safe)
        .value_or(std::vector<std::byte>());
  }
};

Result<PublicKey> public_key_of(const KeyFields& fields) {
  if (const std::string_view use = fields.text("use"); !use.empty() && use != "sig")
    return fail(ErrorCode::unsupported, "the key is not for signatures");
  if (fields.text("kty") == "RSA")
    return PublicKey::of_rsa({.modulus = fields.number("n"), .exponent = fields.number("e")});
  const std::string_view curve = fields.text("crv");
  if (fields.text("kty") != "EC" || (curve != "P-256" && curve != "P-384"))
    return fail(ErrorCode::unsupported, "the key is neither RSA nor on P-256 or P-384");
  return PublicKey::of_curve(curve == "P-256" ? PublicKey::Kind::p256 : PublicKey::Kind::p384,
                             {.x = fields.number("x"), .y = fields.number("y")});
}

}  // namespace

Result<KeySet> parse_key_set(std::string_view jwks) {
  if (jwks.size() > kKeySetBytesMax) return fail(ErrorCode::too_large, "the JWKS is too large");
  const Result<http::JsonFields> set = http::JsonFields::parse(jwks);
  if (!set) return with_context(set.error(), "the JWKS");
  KeySet keys;
  std::string problem = "it lists none";
  for (std::size_t i = 0; keys.size() < kIssuerKeysMax; ++i) {
    const KeyFields fields{*set, "keys." + std::to_string(i) + "."};
    if (fields.text("kty").empty()) break;
    if (Result<PublicKey> key = public_key_of(fields))
      keys.push_back({.id = std::string(fields.text("kid")),
                      .algorithm = std::string(fields.text("alg")),
                      .key = std::move(*key)});
    else
      problem = key.error().message;
  }
  if (keys.empty()) return fail(ErrorCode::corrupt, "the JWKS has no usable key: " + problem);
  return keys;
}

}  // namespace weir::auth
