// Selection: which topics or groups are meant, by names and patterns.
//
// In a pattern, `*` stands for any text. No topic can have that character in its name.
//
// Tests: selection_test.cc.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace weir::mirror {

/// The journal of the mirror NAME is the topic with this prefix and that name.
inline constexpr std::string_view kJournalPrefix = "_weir-mirror-";

bool matches(std::string_view pattern, std::string_view name);

struct Selection {
  /// If this list is empty, everything is included.
  std::vector<std::string> included = {};
  std::vector<std::string> excluded = {};

  bool has(std::string_view name) const;
  /// Like `has`, but leaves out journals. A topic that begins with `__` belongs to its cluster, so
  /// it counts only if it is named in full.
  bool has_topic(std::string_view name) const;
  /// Returns the included names that are not patterns, and not excluded.
  std::vector<std::string> names() const;
  bool is_everything() const { return included.empty() && excluded.empty(); }
  /// Returns the included names and patterns that fit none of these, unless they are excluded.
  std::vector<std::string> unmatched(const std::set<std::string>& present) const;
  bool has_patterns() const;
};

}  // namespace weir::mirror
