// PrincipalMapping: from the subject of a client's certificate to a user name, by the rules of
// Kafka's `ssl.principal.mapping.rules`.
//
// Rules are separated by commas and tried in order. `DEFAULT` gives the whole subject.
// `RULE:pattern/replacement/` applies if the pattern matches the whole subject; `$1` in the
// replacement is the first group, and `L` or `U` at the end changes the case. Patterns have RE2's
// syntax. Any thread may use a mapping. Tests: principal_mapping_test.cc.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace re2 {
class RE2;
}

namespace weir::auth {

class PrincipalMapping {
 public:
  /// Errors: invalid_argument, naming the rule.
  static Result<PrincipalMapping> parse(std::string_view rules);

  /// Returns the user's name, or nothing if no rule applies or the name would be empty.
  std::optional<std::string> user_of(std::string_view subject) const;

 private:
  enum class Case : unsigned char { kept, lower, upper };
  struct Rule {
    /// The pattern is null for DEFAULT. It is shared so that a mapping can be copied.
    std::shared_ptr<const re2::RE2> pattern;
    /// The replacement has RE2's syntax.
    std::string replacement;
    Case letters = Case::kept;
  };
  static Result<Rule> take_rule(std::string_view& text);

  std::vector<Rule> rules_;
};

}  // namespace weir::auth
