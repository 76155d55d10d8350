#include "auth/quota.h"

#include <gtest/gtest.h>

#include <cmath>

#include "auth/quota_rules.h"

namespace weir::auth {
namespace {

using enum QuotaKind;
using Fields = std::vector<EntityField>;

const EntityField kBob{"user", "bob"}, kAnyUser{"user", std::nullopt};
const EntityField kApp{"client-id", "app"}, kAnyClient{"client-id", std::nullopt};
const EntityField kAnyIp{"ip", std::nullopt};

QuotaEntity entity(const Fields& fields) { return make_entity(fields).value(); }

TEST(QuotaEntities, are_refused_as_kafka_refuses_them) {
  for (const Fields& fields : std::vector<Fields>{{},
                                                  {{"group", "g"}},
                                                  {{"user", ""}},
                                                  {kBob, kAnyUser},
                                                  {kBob, kAnyIp},
                                                  {{"client-id", std::string(961, 'x')}}})
    EXPECT_FALSE(make_entity(fields)) << fields.size();
}

TEST(QuotaEntities, take_addresses_in_any_spelling_and_no_host_names) {
  EXPECT_EQ(entity({{"ip", "::1"}}).ip.name, "0:0:0:0:0:0:0:1");
  EXPECT_EQ(entity({{"ip", "::ffff:10.0.0.255"}}).ip.name, "10.0.0.255");
  for (const char* text : {"localhost", "1.2.3", "1.2.3.4.5", "1.2.3.256", "1.2.3.04", "1.2.3.",
                           "10.0.0.0/8", "1:2", "::g", "1:2:3:4:5:6:7:8:9"})
    EXPECT_FALSE(make_entity(Fields{{"ip", text}})) << text;
}

TEST(QuotaValues, are_positive_and_whole_where_kafka_keeps_integers) {
  const QuotaEntity bob = entity({kBob}), ip = entity({kAnyIp});
  for (const QuotaKind kind : {request_percentage, request_rate, controller_mutation_rate}) {
    EXPECT_TRUE(check_quota({bob, kind}, 0.5));
    for (const double bad : {0.0, -1.0, std::nan(""), HUGE_VAL})
      EXPECT_FALSE(check_quota({bob, kind}, bad)) << bad;
  }
  EXPECT_TRUE(check_quota({bob, producer_byte_rate}, 9223372036854775807.0));
  EXPECT_FALSE(check_quota({bob, producer_byte_rate}, 1e19));
  EXPECT_FALSE(check_quota({bob, consumer_byte_rate}, 1.5));
  EXPECT_TRUE(check_quota({ip, connection_creation_rate}, 1));
  EXPECT_FALSE(check_quota({ip, connection_creation_rate}, 3e9));
  EXPECT_FALSE(check_quota({ip, request_rate}, 1));
  EXPECT_FALSE(check_quota({bob, connection_creation_rate}, 1));
}

TEST(QuotaFilters, match_names_defaults_or_either) {
  const std::vector<Fields> all = {{kBob}, {kAnyUser}, {kBob, kApp}, {kAnyClient}, {{"ip", "::1"}}};
  const auto found = [&](const QuotaFilter& filter) {
    std::string marks;
    for (const Fields& fields : all) marks += matches(filter, entity(fields)) ? 'x' : '.';
    return marks;
  };
  EXPECT_EQ(found({}), "xxxxx");
  EXPECT_EQ(found({.strict = true}), ".....");
  EXPECT_EQ(found({{{kBob, 0}}}), "x.x..");
  EXPECT_EQ(found({{{kBob, 0}}, true}), "x....");
  EXPECT_EQ(found({{{kAnyUser, 1}}}), ".x...");
  EXPECT_EQ(found({{{kAnyUser, 2}}}), "xxx..");
  EXPECT_EQ(found({{{kAnyUser, 2}, {kAnyClient, 2}}, true}), "..x..");
  EXPECT_EQ(found({{{{"ip", "0::1"}, 0}}}), "....x");
}

TEST(QuotaFilters, are_refused_as_kafka_refuses_them) {
  using Conditions = std::vector<QuotaCondition>;
  EXPECT_TRUE(check_filter({Conditions{{{"group", "g"}, 0}}}).error().is(ErrorCode::unsupported));
  for (const Conditions& conditions :
       {Conditions{{{"", "g"}, 0}}, Conditions{{kAnyUser, 0}}, Conditions{{kBob, 1}},
        Conditions{{kAnyUser, 3}}, Conditions{{kBob, 0}, {kAnyUser, 1}},
        Conditions{{kBob, 0}, {kAnyIp, 2}}})
    EXPECT_TRUE(check_filter({conditions}).error().is(ErrorCode::invalid_argument));
}

TEST(QuotaRules, apply_in_kafkas_order_and_say_who_shares_the_budget) {
  const std::vector<std::pair<Fields, Fields>> weakest_first = {
      {{kAnyClient}, {kApp}},
      {{kApp}, {kApp}},
      {{kAnyUser}, {kBob}},
      {{kAnyUser, kAnyClient}, {kBob, kApp}},
      {{kAnyUser, kApp}, {kBob, kApp}},
      {{kBob}, {kBob}},
      {{kBob, kAnyClient}, {kBob, kApp}},
      {{kBob, kApp}, {kBob, kApp}}};
  QuotaRules rules;
  double value = 0;
  for (const auto& [rule, group] : weakest_first) {
    rules.add({{entity(rule), request_rate}, ++value});
    const QuotaMatch match = rules.find(request_rate, {"bob", "app", ""}).value();
    EXPECT_EQ(match.value, value);
    EXPECT_EQ(to_string(match.group), to_string(entity(group)));
  }
  EXPECT_EQ(rules.find(request_rate, {"eve", "other", ""}).value().value, 4);
  EXPECT_FALSE(rules.find(producer_byte_rate, {"bob", "app", ""}));
}

TEST(QuotaRules, prefer_an_address_to_the_default_one) {
  QuotaRules rules;
  rules.add({{entity({kAnyIp}), connection_creation_rate}, 1});
  rules.add({{entity({{"ip", "::1"}}), connection_creation_rate}, 2});
  EXPECT_EQ(rules.find(connection_creation_rate, {.address = "0::1"}).value().value, 2);
  EXPECT_EQ(to_string(rules.find(connection_creation_rate, {.address = "1.2.3.4"}).value().group),
            "ip=1.2.3.4");
}

TEST(QuotaRules, cut_the_names_that_clients_choose) {
  QuotaRules rules;
  rules.add({{entity({kAnyClient}), request_rate}, 1});
  const std::string id(30'000, 'x');
  EXPECT_EQ(rules.find(request_rate, {"bob", id, ""}).value().group.client_id.name.size(),
            kQuotaNameBytesMax);
}

}  // namespace
}  // namespace weir::auth
