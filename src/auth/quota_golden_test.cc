// The layouts of the records of quotas against literal bytes (docs/formats/security.md).
#include <gtest/gtest.h>

#include "auth/load_report.h"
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

TEST(GoldenLoads, name_the_broker_and_the_budget) {
  constexpr auto kLoadKey =
      "\0\040000102030405060708090a0b0c0d0e0f\0\030\0\4=bob\0\0\0\0\0\14request_rate"sv;
  constexpr auto kValue = "\0\003250\0\0011"sv;
  const Incarnation broker = Incarnation::from_hex("000102030405060708090a0b0c0d0e0f").value();
  const QuotaId budget{{.user = {named, "bob"}}, QuotaKind::request_rate};
  EXPECT_EQ(load_key(broker, budget), kLoadKey);
  EXPECT_EQ(load_value({0.25, true}), kValue);
  const LoadReport report = load_report_of(kLoadKey, kValue).value();
  EXPECT_EQ(report.broker, broker);
  EXPECT_EQ(report.budget, budget);
  EXPECT_EQ(report.load, (Load{0.25, true}));
  EXPECT_FALSE(load_report_of(kLoadKey.substr(1), kValue));
  EXPECT_FALSE(load_report_of(kLoadKey, "\0\2-1\0\0010"sv));
}

}  // namespace
}  // namespace weir::auth
