// The arithmetic that both sides of SCRAM do (RFC 5802, section 3).
//
// Tests: scram_test.cc.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "auth/scram_mechanism.h"
#include "base/ensure.h"
#include "base/secret.h"

namespace weir::auth {

/// Signs the transcript of an exchange, which the RFC calls AuthMessage.
inline std::string signature(ScramMechanism mechanism, const Secret& key,
                             std::string_view transcript) {
  return hmac(mechanism, {.key = as_bytes(key.reveal()), .message = as_bytes(transcript)});
}

/// With the client's signature as the mask, this turns its key into its proof, and back.
inline std::string masked(std::string text, Bytes mask) {
  ENSURE(text.size() == mask.size());
  for (std::size_t i = 0; i < text.size(); ++i) text[i] ^= static_cast<char>(mask[i]);
  return text;
}

inline bool is_nonce(std::string_view text) {
  return !text.empty() &&
         std::ranges::all_of(text, [](char c) { return c > ' ' && c <= '~' && c != ','; });
}

}  // namespace weir::auth
