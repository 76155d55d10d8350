#include "cli/printable.h"

#include <bit>

#include "base/bytes.h"

namespace weir::cli {
namespace {

bool is_harmless(char32_t code) {
  const bool controls = code < 0x20 || (code >= 0x7f && code < 0xa0);
  const bool turns = (code >= 0x202a && code <= 0x202e) || (code >= 0x2066 && code <= 0x2069);
  return !controls && !turns;
}

/// Returns the size of the first character if it may be shown, and otherwise 0.
std::size_t harmless_bytes(std::string_view text) {
  const auto lead = static_cast<unsigned char>(text.front());
  const auto size = static_cast<std::size_t>(std::countl_one(lead));
  if (size == 0) return is_harmless(lead) ? 1 : 0;
  if (size < 2 || size > 4 || size > text.size()) return 0;
  char32_t code = lead & (0x7fu >> size);
  for (const char c : text.substr(1, size - 1)) {
    const auto next = static_cast<unsigned char>(c);
    if (std::countl_one(next) != 1) return 0;
    code = code << 6 | (next & 0x3fu);
  }
  return is_harmless(code) ? size : 0;
}

}  // namespace

std::string printable(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const std::size_t size = harmless_bytes(text);
    if (size == 0)
      out.append("\\x").append(to_hex(as_bytes(text.substr(0, 1))));
    else
      out.append(text.substr(0, size));
    text.remove_prefix(size == 0 ? 1 : size);
  }
  return out;
}

}  // namespace weir::cli
