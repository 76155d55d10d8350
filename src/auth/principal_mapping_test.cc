#include "auth/principal_mapping.h"

#include <gtest/gtest.h>

namespace weir::auth {
namespace {

std::optional<std::string> user_of(std::string_view rules, std::string_view subject) {
  return PrincipalMapping::parse(rules).value().user_of(subject);
}

TEST(PrincipalMapping, takes_the_first_rule_that_matches_the_whole_subject) {
  const char* rules =
      "RULE:^CN=(.*?),OU=apps$/$1/L, RULE:CN=([^,]*),OU=(\\w+)/$1@$2/U,\n RULE:CN/x/,DEFAULT";
  EXPECT_EQ(user_of(rules, "CN=Billing,OU=apps"), "billing");
  EXPECT_EQ(user_of(rules, "CN=bob,OU=staff"), "BOB@STAFF");
  EXPECT_EQ(user_of(rules, "CN=eve,O=else"), "CN=eve,O=else");
  EXPECT_EQ(user_of("", "CN=a"), "CN=a");
}

TEST(PrincipalMapping, gives_no_user_without_a_rule_or_a_name) {
  EXPECT_EQ(user_of("RULE:^CN=(.*)$/$1/", "O=x"), std::nullopt);
  EXPECT_EQ(user_of("RULE:^CN=(.*)$/$1/,DEFAULT", "CN="), std::nullopt);
  EXPECT_EQ(user_of("DEFAULT", ""), std::nullopt);
}

TEST(PrincipalMapping, reads_protected_characters) {
  EXPECT_EQ(user_of(R"(RULE:^CN=(.*)\/(.*)$/$2\/\$\\$1/)", "CN=a/b"), R"(b/$\a)");
}

TEST(PrincipalMapping, refuses_rules_that_it_would_have_to_guess_at) {
  for (const char* rules : {"default", "RULE:a/b", "RULE:(/b/", "RULE:a/$1/", "RULE:a/$/",
                            "RULE:a/b/X", "RULE:(?=a)a/b/", "RULE:a/b\\"})
    EXPECT_FALSE(PrincipalMapping::parse(rules).has_value()) << rules;
}

}  // namespace
}  // namespace weir::auth
