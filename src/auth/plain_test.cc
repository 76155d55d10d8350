#include "auth/plain.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "auth/sign_in_limits.h"

namespace weir::auth {
namespace {

/// A bar stands for a zero byte.
Result<Login> parse(std::string message) {
  std::ranges::replace(message, '|', '\0');
  return parse_plain(message);
}

TEST(Plain, reads_the_example_of_rfc_4616) {
  const Login login = parse("|tim|tanstaaftanstaaf").value();
  EXPECT_EQ(login.user, "tim");
  EXPECT_EQ(login.password.reveal(), "tanstaaftanstaaf");
  EXPECT_EQ(plain_message(login), std::string("\0tim\0tanstaaftanstaaf", 21));
}

TEST(Plain, a_user_may_act_as_nobody_else) {
  EXPECT_TRUE(parse("Kurt|Kurt|xipj3plmq"));
  EXPECT_FALSE(parse("Ursel|Kurt|xipj3plmq"));
}

TEST(Plain, refuses_missing_surplus_and_overlong_parts) {
  for (const char* message : {"", "|", "||", "a|b", "||b", "|a|", "|a|b|", "|a|b|c"})
    EXPECT_FALSE(parse(message)) << message;
  EXPECT_FALSE(parse("|" + std::string(kUserBytesMax + 1, 'a') + "|b"));
  EXPECT_FALSE(parse("|a|" + std::string(kPasswordBytesMax + 1, 'b')));
}

}  // namespace
}  // namespace weir::auth
