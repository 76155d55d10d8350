#include "mirror/selection.h"

#include <algorithm>

namespace weir::mirror {
namespace {

bool is_pattern(std::string_view text) { return text.contains('*'); }

}  // namespace

bool matches(std::string_view pattern, std::string_view name) {
  std::size_t star = pattern.find('*');
  if (star == std::string_view::npos) return pattern == name;
  if (!name.starts_with(pattern.substr(0, star))) return false;
  name.remove_prefix(star);
  for (;;) {
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    if (star == std::string_view::npos) return name.ends_with(pattern);
    const std::size_t found = name.find(pattern.substr(0, star));
    if (found == std::string_view::npos) return false;
    name.remove_prefix(found + star);
  }
}

bool Selection::has(std::string_view name) const {
  const auto fits = [name](const std::string& pattern) { return matches(pattern, name); };
  return (included.empty() || std::ranges::any_of(included, fits)) &&
         std::ranges::none_of(excluded, fits);
}

bool Selection::has_topic(std::string_view name) const {
  if (name.starts_with(kJournalPrefix) || !has(name)) return false;
  return !name.starts_with("__") || std::ranges::find(included, name) != included.end();
}

std::vector<std::string> Selection::names() const {
  std::vector<std::string> out;
  for (const std::string& name : included)
    if (!is_pattern(name) && has(name)) out.push_back(name);
  return out;
}

std::vector<std::string> Selection::unmatched(const std::set<std::string>& present) const {
  std::vector<std::string> out;
  for (const std::string& pattern : included) {
    const auto fits = [&](const std::string& name) { return matches(pattern, name); };
    if (has(pattern) && std::ranges::none_of(present, fits)) out.push_back(pattern);
  }
  return out;
}

bool Selection::has_patterns() const {
  return included.empty() || std::ranges::any_of(included, is_pattern);
}

}  // namespace weir::mirror
