#include "objstore/nats/layout.h"

#include <algorithm>
#include <vector>

#include "base/bytes.h"
#include "base/units.h"
#include "objstore/limits.h"

namespace weir::objstore::nats_layout {

namespace {

constexpr std::string_view kDigits = "0123456789abcdef";

std::vector<std::string_view> split(std::string_view text, char mark) {
  std::vector<std::string_view> words;
  for (std::size_t at = 0; at <= text.size();) {
    const std::size_t end = std::min(text.find(mark, at), text.size());
    words.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

bool is_hex(std::string_view word) {
  return !word.empty() && word.size() % 2 == 0 &&
         word.find_first_not_of(kDigits) == std::string_view::npos;
}

std::string from_hex(std::string_view word) {
  std::string text;
  for (std::size_t at = 0; at < word.size(); at += 2)
    text.push_back(static_cast<char>(kDigits.find(word[at]) << 4 | kDigits.find(word[at + 1])));
  return text;
}

}  // namespace

std::string encode_head(const Head& head) {
  return "weir-object 1 " + head.upload + " " + std::to_string(head.size) + " " +
         std::to_string(head.crc32c);
}

Result<Head> decode_head(std::string_view text) {
  const std::vector<std::string_view> words = split(text, ' ');
  if (words.size() == 5 && words[0] == "weir-object" && words[1] == "1" && is_hex(words[2])) {
    const auto size = static_cast<std::uint64_t>(parse_integer(words[3]).value_or(-1));
    const auto crc = static_cast<std::uint64_t>(parse_integer(words[4]).value_or(-1));
    if (size <= kObjectBytesMax && crc <= UINT32_MAX)
      return Head{std::string(words[2]), size, static_cast<std::uint32_t>(crc)};
  }
  return fail(ErrorCode::corrupt, "its head is none that this version of weir writes");
}

std::string head_subject(std::string_view stream, std::string_view name) {
  return std::string(stream) + ".head." + to_hex(as_bytes(name));
}

std::string part_subject(std::string_view stream, std::string_view name, std::string_view upload,
                         std::string_view part) {
  return std::string(stream) + ".part." + to_hex(as_bytes(name)) + "." + std::string(upload) + "." +
         std::string(part);
}

std::optional<Owner> owner_of(std::string_view subject) {
  const std::vector<std::string_view> words = split(subject, '.');
  if (words.size() == 3 && words[1] == "head" && is_hex(words[2]))
    return Owner{from_hex(words[2]), {}};
  if (words.size() == 5 && words[1] == "part" && is_hex(words[2]) && is_hex(words[3]))
    return Owner{from_hex(words[2]), std::string(words[3])};
  return std::nullopt;
}

}  // namespace weir::objstore::nats_layout
