#include "admin/page_cursor.h"

#include <algorithm>
#include <charconv>
#include <cstdint>

#include "admin/stream_pages.h"
#include "base/narrow.h"
#include "base/units.h"

namespace weir::admin {
namespace {

Result<std::string> unescaped(std::string_view text) {
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out.push_back(text[i] == '+' ? ' ' : text[i]);
      continue;
    }
    const std::string_view digits = text.substr(i + 1, 2);
    std::uint8_t byte = 0;
    if (digits.size() != 2 ||
        std::from_chars(digits.begin(), digits.end(), byte, 16).ptr != digits.end())
      return fail(ErrorCode::invalid_argument,
                  "from: '%' must be followed by two hexadecimal digits");
    out.push_back(static_cast<char>(byte));
    i += 2;
  }
  return out;
}

std::string escaped(std::string_view text) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const auto byte = static_cast<std::uint8_t>(c);
    if ((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' ||
        c == '_' || c == '.')
      out.push_back(c);
    else
      out.append({'%', kDigits[byte / 16u], kDigits[byte % 16u]});
  }
  return out;
}

Result<void> read_count(const http::Request& request, std::string_view name, std::int64_t least,
                        std::size_t& count) {
  const std::string_view text = request.query_value(name);
  if (text.empty()) return {};
  const Result<std::int64_t> number = parse_integer(text);
  if (!number || *number < least)
    return fail(ErrorCode::invalid_argument,
                std::string(name) + " must be a whole number from " + std::to_string(least));
  count = narrow<std::size_t>(*number);
  return {};
}

}  // namespace

Result<PageCursor> read_cursor(const http::Request& request) {
  Result<std::string> from = unescaped(request.query_value("from"));
  if (!from) return std::unexpected(from.error());
  PageCursor cursor{.from = std::move(*from), .limit = kPageNamesDefault};
  WEIR_TRY(read_count(request, "skip", 0, cursor.skip));
  WEIR_TRY(read_count(request, "item", 0, cursor.item));
  WEIR_TRY(read_count(request, "limit", 1, cursor.limit));
  cursor.limit = std::min(cursor.limit, kPageNamesMax);
  return cursor;
}

std::string address_of(std::string_view path, const PageCursor& cursor) {
  std::string address = std::string(path) + "?from=" + escaped(cursor.from);
  if (cursor.skip != 0) address += "&skip=" + std::to_string(cursor.skip);
  if (cursor.item != 0) address += "&item=" + std::to_string(cursor.item);
  if (cursor.limit != kPageNamesDefault) address += "&limit=" + std::to_string(cursor.limit);
  return address;
}

}  // namespace weir::admin
