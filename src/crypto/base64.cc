#include "crypto/base64.h"

#include <array>
#include <cstdint>

#include "crypto/limits.h"

namespace weir::crypto {
namespace {

constexpr std::string_view kStandard =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
constexpr std::string_view kUrlSafe =
    "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

constexpr std::string_view letters_of(Base64 alphabet) {
  return alphabet == Base64::standard ? kStandard : kUrlSafe;
}

// For each character, its six bits, or 64.
constexpr std::array<std::uint8_t, 256> values_of(std::string_view letters) {
  std::array<std::uint8_t, 256> values{};
  values.fill(64);
  for (std::uint8_t i = 0; i < 64; ++i) values[static_cast<unsigned char>(letters[i])] = i;
  return values;
}
constexpr auto kStandardValues = values_of(kStandard);
constexpr auto kUrlSafeValues = values_of(kUrlSafe);

std::unexpected<Error> invalid(const char* why) {
  return fail(ErrorCode::invalid_argument, std::string("base64: ") + why);
}

// The letters without their padding; fails if the padding is not what the alphabet wants.
Result<std::string_view> without_padding(std::string_view text, Base64 alphabet) {
  if (alphabet == Base64::url_safe) return text;
  if (text.size() % 4 != 0) return invalid("length is not a multiple of four");
  for (int padding = 0; padding < 2 && text.ends_with('='); ++padding) text.remove_suffix(1);
  return text;
}

}  // namespace

std::string base64_encode(Bytes bytes, Base64 alphabet) {
  std::string_view letters = letters_of(alphabet);
  std::string text((bytes.size() + 2) / 3 * 4, '=');
  const auto byte = [bytes](std::size_t at) {
    return at < bytes.size() ? std::to_integer<std::uint32_t>(bytes[at]) : 0;
  };
  auto out = text.begin();
  for (std::size_t at = 0; at < bytes.size(); at += 3) {
    const std::uint32_t bits = byte(at) << 16 | byte(at + 1) << 8 | byte(at + 2);
    *out++ = letters[bits >> 18];
    *out++ = letters[bits >> 12 & 63];
    if (at + 1 < bytes.size()) *out++ = letters[bits >> 6 & 63];
    if (at + 2 < bytes.size()) *out++ = letters[bits & 63];
  }
  if (alphabet == Base64::url_safe) text.erase(out, text.end());
  return text;
}

Result<std::vector<std::byte>> base64_decode(std::string_view text, Base64 alphabet) {
  if (text.size() > limits::base64_text_bytes_max)
    return fail(ErrorCode::too_large, "base64: the text is too long");
  auto letters = without_padding(text, alphabet);
  if (!letters) return std::unexpected(letters.error());
  if (letters->size() % 4 == 1) return invalid("one letter is left over");
  const auto& values = alphabet == Base64::standard ? kStandardValues : kUrlSafeValues;
  std::vector<std::byte> bytes(letters->size() * 3 / 4);
  auto out = bytes.begin();
  std::uint32_t bits = 0;
  unsigned count = 0;  // how many of the low `bits` are not yet written
  for (char letter : *letters) {
    unsigned value = values[static_cast<unsigned char>(letter)];
    if (value == 64) return invalid("a character is not in the alphabet");
    bits = (bits << 6 | value) & 0xffff;
    count += 6;
    if (count < 8) continue;
    count -= 8;
    *out++ = static_cast<std::byte>(bits >> count & 0xff);
  }
  if ((bits & ((1u << count) - 1)) != 0) return invalid("bits are left over");
  return bytes;
}

}  // namespace weir::crypto
