// Names that clients chose may be any bytes, but JSON must be UTF-8 (RFC 3629).
//
// Tests: utf8_test.cc.
#pragma once

#include <string>
#include <string_view>

namespace weir {

bool is_utf8(std::string_view text);
/// Replaces each byte that belongs to no character with U+FFFD.
std::string to_utf8(std::string_view text);

}  // namespace weir
