// MD5 (RFC 1321), for protocols that demand it as a checksum. It protects against nobody.
#pragma once

#include <array>
#include <optional>

#include "base/bytes.h"

namespace weir::crypto {

using Md5 = std::array<std::byte, 16>;

/// Returns the digest, or nothing if OpenSSL is set up without MD5, as it may be for FIPS.
/// Thread-safe.
std::optional<Md5> md5(Bytes bytes);

}  // namespace weir::crypto
