#include "auth/acl.h"

#include <gtest/gtest.h>

#include "auth/address.h"

namespace weir::auth {
namespace {

constexpr AclFields kGood{2, 3, "t", "User:a", "*", 3, 3};

TEST(Acl, is_refused_if_any_field_is_vague_or_wrong) {
  ASSERT_TRUE(make_acl(kGood).has_value());
  const std::string huge(kAclTextBytesMax, 'x');
  std::vector<AclFields> bad(11, kGood);
  bad[0].type = 1;
  bad[1].type = 8;
  bad[2].pattern = 2;
  bad[3].operation = 1;
  bad[4].operation = -3;
  bad[5].permission = 0;
  bad[6].name = "";
  bad[7].principal = "a";
  bad[8].principal = ":a";
  bad[9].type = 4;
  bad[10].host = huge;
  for (std::size_t i = 0; i < bad.size(); ++i) EXPECT_FALSE(make_acl(bad[i]).has_value()) << i;
}

TEST(AclFilter, tells_an_exact_name_from_all_that_bear_on_it) {
  AclRecords records;
  for (const auto& [pattern, name] : std::initializer_list<std::pair<int, const char*>>{
           {3, "orders"}, {4, "orders"}, {4, "ord"}, {3, "*"}, {3, "ord"}, {4, "orders2"}})
    records[key_of(make_acl({2, pattern, name, "User:a", "*", 3, 3}).value())];
  const auto count = [&](const AclFields& filter) { return find_acls(records, filter).size(); };
  EXPECT_EQ(count({}), 6u);
  EXPECT_EQ(count({.type = 2, .pattern = 3, .name = "orders"}), 1u);
  EXPECT_EQ(count({.pattern = 1, .name = "orders"}), 2u);
  EXPECT_EQ(count({.pattern = 2, .name = "orders"}), 4u);
  EXPECT_EQ(count({.pattern = 4}), 3u);
  EXPECT_EQ(count({.type = 3}) + count({.principal = "User:*"}) + count({.host = "h"}) +
                count({.operation = 2}) + count({.permission = 2}),
            0u);
  EXPECT_EQ(count({.type = 2, .pattern = 3, .name = std::string(70'000, 'x')}), 0u);
  EXPECT_FALSE(check_filter({.operation = 0}).has_value());
}

TEST(Address, has_one_spelling) {
  EXPECT_EQ(canonical_address("::1"), "0:0:0:0:0:0:0:1");
  EXPECT_EQ(canonical_address("FE80::00a:1%eth0"), "fe80:0:0:0:0:0:a:1");
  EXPECT_EQ(canonical_address("1:2:3:4:5:6:7:8"), "1:2:3:4:5:6:7:8");
  EXPECT_EQ(canonical_address("1::"), "1:0:0:0:0:0:0:0");
  EXPECT_EQ(canonical_address("::ffff:10.0.0.1"), "10.0.0.1");
  for (const char* other :
       {"10.0.0.1", "*", "1:2", "1::2::3", "::12345", "::g", "1:2:3:4::5:6:7:8"})
    EXPECT_EQ(canonical_address(other), other);
}

}  // namespace
}  // namespace weir::auth
