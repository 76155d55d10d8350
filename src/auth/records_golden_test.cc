// The layouts of security records against literal bytes (docs/formats/security.md).
#include <gtest/gtest.h>

#include "auth/acl.h"
#include "auth/fields.h"

namespace weir::auth {
namespace {

using std::string_view_literals::operator""sv;

TEST(GoldenRecords, fields_follow_their_lengths) {
  EXPECT_EQ(join_fields({"ab", "", "\xff"}), "\0\2ab\0\0\0\1\xff"sv);
  const std::string long_field(300, 'x');
  const std::string joined = join_fields({long_field});
  EXPECT_TRUE(joined.starts_with("\x01\x2cx"));
  EXPECT_EQ(fields_of<1>(joined).value()[0], long_field);
}

TEST(GoldenRecords, fields_that_are_cut_or_too_many_are_refused) {
  for (const std::string_view text : {""sv, "\0"sv, "\0\2a"sv, "\0\1ab"sv, "\0\0\0\0"sv})
    EXPECT_FALSE(fields_of<1>(text));
}

TEST(GoldenRecords, of_acls) {
  const Acl acl{ResourceType::group,         Pattern::prefixed, "g-", "User:bob", "*",
                Operation::describe_configs, Permission::allow};
  constexpr auto kKey = "\0\0013\0\0014\0\2g-\0\10User:bob\0\1*\0\00210\0\0013"sv;
  EXPECT_EQ(key_of(acl), kKey);
  EXPECT_EQ(acl_of_key(kKey), acl);
  EXPECT_EQ(acl_of_key(kKey.substr(0, kKey.size() - 1)), std::nullopt);
}

}  // namespace
}  // namespace weir::auth
