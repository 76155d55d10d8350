// Whatever a client sends as OAUTHBEARER, and whatever an issuer serves as its keys, nothing
// crashes and nobody gets in: the issuer here is one whose private key nobody has.
#include <cstddef>
#include <cstdint>
#include <span>

#include "auth/jwt.h"
#include "auth/oauth_bearer.h"
#include "base/ensure.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace weir::auth;
  static const KeySet keys = parse_key_set(R"({"keys": [{"kty": "EC", "crv": "P-256",
      "x": "1ufZ_d3YWK8AKLQXjtuxAxBVEiXhMj6jqWacRe34ueU",
      "y": "FQQqOVpcft5Me_BX0eRFNBes2EL3ceNQlDaH8FiAAaA"}]})")
                                 .value();
  const std::string_view input = weir::as_text(std::as_bytes(std::span(data, size)));
  if (const auto set = parse_key_set(input)) ENSURE(!set->empty());
  if (const auto message = parse_bearer_message(input))
    ENSURE(!check_jwt(message->token, keys, {}, weir::WallMillis(0)));
  return 0;
}
