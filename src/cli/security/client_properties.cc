#include "cli/security/client_properties.h"

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <optional>

namespace weir::cli {
namespace {

constexpr std::string_view kBlanks = " \t\f";
constexpr std::string_view kSpace = " \t\f\r\n";
constexpr std::string_view kByteOrderMark = "\xef\xbb\xbf";

void skip(std::string_view& text, std::string_view characters) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
}

bool take(std::string_view& text, std::string_view prefix) {
  if (!text.starts_with(prefix)) return false;
  text.remove_prefix(prefix.size());
  return true;
}

std::string_view take_before(std::string_view& text, std::string_view ends) {
  const std::string_view taken = text.substr(0, text.find_first_of(ends));
  text.remove_prefix(taken.size());
  return taken;
}

std::string_view take_line(std::string_view& text) {
  skip(text, kBlanks);
  const std::string_view line = take_before(text, "\r\n");
  take(text, "\r");
  take(text, "\n");
  return line;
}

/// Whether the line ends in a backslash that no other one protects.
bool continues(std::string_view line) {
  return (line.size() - (line.find_last_not_of('\\') + 1)) % 2 == 1;
}

std::optional<std::uint32_t> take_code_unit(std::string_view& text) {
  constexpr std::size_t kDigits = 4;
  const std::string_view digits = text.substr(0, kDigits);
  std::uint32_t unit = 0;
  if (digits.size() < kDigits ||
      std::from_chars(digits.begin(), digits.end(), unit, 16).ptr != digits.end())
    return std::nullopt;
  text.remove_prefix(kDigits);
  return unit;
}

void append_utf8(std::string& out, std::uint32_t code) {
  const int more = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);
  const std::uint32_t lead = more == 0 ? 0 : 0xff80u >> more;
  out.push_back(static_cast<char>(lead | code >> (6 * more)));
  for (int i = more - 1; i >= 0; --i)
    out.push_back(static_cast<char>(0x80 | (code >> (6 * i) & 0x3f)));
}

/// Takes the digits after \u, and the second half of a surrogate pair.
bool append_code_point(std::string& out, std::string_view& text) {
  std::optional<std::uint32_t> code = take_code_unit(text);
  if (code && *code >> 10 == 0xd800 >> 10) {
    const auto low = take(text, "\\u") ? take_code_unit(text) : std::nullopt;
    if (!low || *low >> 10 != 0xdc00 >> 10) return false;
    code = 0x10000 + ((*code & 0x3ff) << 10 | (*low & 0x3ff));
  }
  if (code) append_utf8(out, *code);
  return code.has_value();
}

/// Takes text up to one of `ends` that no backslash protects. Nothing means a malformed \u.
std::optional<std::string> take_escaped(std::string_view& text, std::string_view ends) {
  constexpr std::string_view kLetters = "tnrf", kMeant = "\t\n\r\f";
  std::string out;
  while (!text.empty() && !ends.contains(text.front())) {
    if (take(text, "\\u")) {
      if (!append_code_point(out, text)) return std::nullopt;
      continue;
    }
    const bool escaped = text.size() > 1 && take(text, "\\");
    const std::size_t letter = escaped ? kLetters.find(text.front()) : std::string_view::npos;
    out.push_back(letter == std::string_view::npos ? text.front() : kMeant[letter]);
    text.remove_prefix(1);
  }
  return out;
}

/// Takes a word, or a text in quotes, and the space after it.
std::optional<std::string> take_jaas_word(std::string_view& text) {
  std::optional<std::string> word;
  if (text.starts_with('"') || text.starts_with('\'')) {
    const std::string_view quote = text.substr(0, 1);
    take(text, quote);
    word = take_escaped(text, quote);
    if (!take(text, quote)) return std::nullopt;
  } else if (const std::string_view bare = take_before(text, " \t\f\r\n=;"); !bare.empty()) {
    word = bare;
  }
  skip(text, kSpace);
  return word;
}

}  // namespace

Result<Properties> parse_java_properties(std::string_view text) {
  if (text.contains('\0'))
    return fail(ErrorCode::invalid_argument, "it is no text in UTF-8; is it saved as UTF-16?");
  take(text, kByteOrderMark);
  Properties properties;
  for (int number = 1; !text.empty(); ++number) {
    std::string line(take_line(text));
    if (line.empty() || line.starts_with('#') || line.starts_with('!')) continue;
    for (; continues(line); ++number) {
      line.pop_back();
      line.append(take_line(text));
    }
    std::string_view rest = line;
    const std::optional<std::string> key = take_escaped(rest, " \t\f=:");
    skip(rest, kBlanks);
    if (!take(rest, "=")) take(rest, ":");
    skip(rest, kBlanks);
    const std::optional<std::string> value = take_escaped(rest, "");
    if (!key || !value)
      return fail(ErrorCode::invalid_argument,
                  "line " + std::to_string(number) +
                      ": \\u needs four hexadecimal digits; a backslash is written twice");
    properties[*key] = *value;
  }
  return properties;
}

Result<Properties> parse_jaas_options(std::string_view text) {
  skip(text, kSpace);
  bool good = take_jaas_word(text) && take_jaas_word(text);
  Properties options;
  while (good && !text.empty() && !text.starts_with(';')) {
    const std::optional<std::string> name = take_jaas_word(text);
    good = take(text, "=");
    skip(text, kSpace);
    const std::optional<std::string> value = take_jaas_word(text);
    good = good && name && value;
    if (good && name && value) options[*name] = *value;
  }
  take(text, ";");
  skip(text, kSpace);
  if (good && text.empty()) return options;
  return fail(ErrorCode::invalid_argument,
              R"(it is not of the form MODULE required username="NAME" password="PASSWORD";)");
}

}  // namespace weir::cli
