#include "auth/principal_mapping.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

namespace weir::auth {
namespace {

bool take(std::string_view& text, std::string_view word) {
  if (!text.starts_with(word)) return false;
  text.remove_prefix(word.size());
  return true;
}

/// Takes the text up to the first slash that no backslash protects, and that slash.
std::optional<std::string_view> take_field(std::string_view& text) {
  for (std::size_t i = 0; i < text.size(); i += text[i] == '\\' ? 2 : 1) {
    if (text[i] != '/') continue;
    const std::string_view field = text.substr(0, i);
    text.remove_prefix(i + 1);
    return field;
  }
  return std::nullopt;
}

/// Java writes a group as $1 and protects any character by a backslash; RE2 writes \1 and \\.
std::string replacement_for_re2(std::string_view java) {
  std::string out;
  for (std::size_t i = 0; i < java.size(); ++i) {
    if (java[i] == '$') {
      out.push_back('\\');
      continue;
    }
    if (java[i] == '\\' && java[++i] == '\\') out.push_back('\\');
    out.push_back(java[i]);
  }
  return out;
}

}  // namespace

Result<PrincipalMapping::Rule> PrincipalMapping::take_rule(std::string_view& text) {
  const auto wrong = [shown = std::string(text.substr(0, 100))](const std::string& what) {
    return fail(ErrorCode::invalid_argument, "the rule at '" + shown + "' " + what);
  };
  if (take(text, "DEFAULT")) return Rule();
  const auto pattern = take(text, "RULE:") ? take_field(text) : std::nullopt;
  const auto replacement = pattern ? take_field(text) : std::nullopt;
  if (!replacement) return wrong("is neither DEFAULT nor RULE:pattern/replacement/");
  Rule rule{std::make_shared<re2::RE2>(std::string(*pattern), re2::RE2::Quiet),
            replacement_for_re2(*replacement)};
  if (take(text, "L"))
    rule.letters = Case::lower;
  else if (take(text, "U"))
    rule.letters = Case::upper;
  if (!rule.pattern->ok()) return wrong("has no valid pattern: " + rule.pattern->error());
  if (std::string problem; !rule.pattern->CheckRewriteString(rule.replacement, &problem))
    return wrong("has a replacement that names a group which the pattern lacks");
  return rule;
}

Result<PrincipalMapping> PrincipalMapping::parse(std::string_view rules) {
  PrincipalMapping mapping;
  for (;;) {
    rules.remove_prefix(std::min(rules.size(), rules.find_first_not_of(", \t\r\n")));
    if (rules.empty()) break;
    Result<Rule> rule = take_rule(rules);
    if (!rule) return std::unexpected(rule.error());
    mapping.rules_.push_back(std::move(*rule));
  }
  if (mapping.rules_.empty()) mapping.rules_.emplace_back();
  return mapping;
}

std::optional<std::string> PrincipalMapping::user_of(std::string_view subject) const {
  for (const Rule& rule : rules_) {
    std::string user(subject);
    if (rule.pattern) {
      if (!re2::RE2::FullMatch(user, *rule.pattern)) continue;
      re2::RE2::GlobalReplace(&user, *rule.pattern, rule.replacement);
    }
    for (char& c : user) {
      if (rule.letters == Case::lower && c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
      if (rule.letters == Case::upper && c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    }
    if (user.empty()) return std::nullopt;
    return user;
  }
  return std::nullopt;
}

}  // namespace weir::auth
