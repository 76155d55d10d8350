#include "auth/address.h"

#include <array>
#include <charconv>
#include <cstdint>
#include <optional>
#include <vector>

namespace weir::auth {
namespace {

constexpr std::size_t kGroups = 8;
constexpr std::string_view kMapped = "::ffff:";

std::optional<std::vector<std::uint16_t>> groups_of(std::string_view text) {
  std::vector<std::uint16_t> groups;
  while (!text.empty()) {
    const std::string_view group = text.substr(0, text.find(':'));
    const char* const end = std::to_address(group.end());
    const auto [stop, problem] = std::from_chars(group.data(), end, groups.emplace_back(), 16);
    if (problem != std::errc() || stop != end || groups.size() > kGroups) return std::nullopt;
    text.remove_prefix(std::min(text.size(), group.size() + 1));
  }
  return groups;
}

}  // namespace

std::string canonical_address(std::string_view text) {
  if (!text.contains(':')) return std::string(text);
  if (text.starts_with(kMapped) && text.contains('.'))
    return std::string(text.substr(kMapped.size()));
  const std::string_view address = text.substr(0, text.find('%'));
  const std::size_t gap = address.find("::");
  const bool has_gap = gap != std::string_view::npos;
  auto groups = groups_of(address.substr(0, gap));
  const auto tail = groups_of(has_gap ? address.substr(gap + 2) : "");
  if (!groups || !tail) return std::string(text);
  const std::size_t given = groups->size() + tail->size();
  if (has_gap ? given >= kGroups : given != kGroups) return std::string(text);
  groups->resize(kGroups - tail->size());
  groups->insert(groups->end(), tail->begin(), tail->end());
  std::string out;
  for (const std::uint16_t group : *groups) {
    std::array<char, 4> digits{};
    if (!out.empty()) out.push_back(':');
    out.append(digits.data(), std::to_chars(digits.begin(), digits.end(), group, 16).ptr);
  }
  return out;
}

bool is_canonical_address(std::string_view text) {
  if (text.contains(':')) {
    const auto groups = groups_of(text);
    return groups && groups->size() == kGroups && canonical_address(text) == text;
  }
  // Whatever is wrong with the text makes it differ from the numbers that were read from it.
  std::string spelled;
  std::string_view rest = text;
  for (int i = 0; i < 4; ++i) {
    const std::string_view digits = rest.substr(0, rest.find('.'));
    std::uint8_t number = 0;
    std::from_chars(digits.data(), std::to_address(digits.end()), number);
    spelled += (i == 0 ? "" : ".") + std::to_string(number);
    rest.remove_prefix(std::min(rest.size(), digits.size() + 1));
  }
  return spelled == text;
}

}  // namespace weir::auth
