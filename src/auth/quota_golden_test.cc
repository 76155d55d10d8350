// The layouts of the records of quotas against literal bytes (docs/formats/security.md).
#include <gtest/gtest.h>

#include "auth/quota.h"

namespace weir::auth {
namespace {

using std::string_view_literals::operator""sv;
using enum EntityPart::Form;

constexpr auto kKey = "\0\4=bob\0\1*\0\0\0\22producer_byte_rate"sv;
const QuotaId kId{{.user = {named, "bob"}, .client_id = {by_default, ""}},
                  QuotaKind::producer_byte_rate};

TEST(GoldenQuotas, have_the_entity_and_the_kind_in_the_key) {
  EXPECT_EQ(key_of(kId), kKey);
  EXPECT_EQ(quota_id_of_key(kKey), kId);
  EXPECT_EQ(key_of({{.ip = {named, "10.0.0.1"}}, QuotaKind::connection_creation_rate}),
            "\0\0\0\0\0\11=10.0.0.1\0\30connection_creation_rate"sv);
}

TEST(GoldenQuotas, have_a_decimal_number_as_the_value) {
  EXPECT_EQ(quota_value_text(1048576), "1048576");
  EXPECT_EQ(quota_value_text(0.1), "0.1");
  EXPECT_EQ(quota_value_text(5e6), "5e+06");
  EXPECT_EQ(quota_of_record(kKey, "5e+06").value().value, 5e6);
}

TEST(GoldenQuotas, that_do_not_parse_limit_nobody) {
  for (const char* value : {"", "0", "-1", "nan", "inf", "1x", "1.5"})
    EXPECT_FALSE(quota_of_record(kKey, value)) << value;
  EXPECT_FALSE(quota_of_record(kKey.substr(1), "1"));
  EXPECT_FALSE(quota_of_record("\0\1b\0\0\0\0\0\14request_rate"sv, "1"));
  EXPECT_FALSE(quota_of_record("\0\1*\0\0\0\0\0\1x"sv, "1"));
}

}  // namespace
}  // namespace weir::auth
