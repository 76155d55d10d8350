// Hello: the first message of a link, which says who calls whom (docs/formats/peer-link.md).
//
// Tested in frame_test.cc.
#pragma once

#include <cstdint>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/ids.h"
#include "base/result.h"

namespace weir::peers {

/// This is the only version of the link's protocol so far.
inline constexpr std::uint16_t kVersion = 1;

struct Hello {
  std::uint16_t version_min = kVersion;
  std::uint16_t version_max = kVersion;
  Hash128 cluster_tag;
  Incarnation from;
  Incarnation to;

  friend bool operator==(const Hello&, const Hello&) = default;
};

SharedBytes encode_hello(const Hello& hello);
/// Errors: unsupported (it offers no version of ours), corrupt.
Result<Hello> decode_hello(Bytes body);

/// The answer to a hello names the version that both sides speak from then on.
SharedBytes encode_welcome();
bool is_welcome(Bytes body);

}  // namespace weir::peers
