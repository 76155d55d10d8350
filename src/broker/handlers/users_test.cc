// The APIs for the credentials of users, and those of SASL on a listener that has none.
#include <gmock/gmock.h>

#include "broker/handlers/handlers.h"
#include "broker/sign_in/sign_in_for_test.h"
#include "wire/alter_user_scram_credentials.h"
#include "wire/describe_user_scram_credentials.h"

namespace weir::broker::testing {
namespace {

using K = KafkaError;
using Alter = wire::AlterUserScramCredentialsRequest;
using Describe = wire::DescribeUserScramCredentialsRequest;
using Errors = std::vector<K>;

Alter::ScramCredentialUpsertion upsertion(std::string user, int mechanism = 1) {
  const auth::Salting salting{.mechanism = *auth::scram_mechanism_of(mechanism), .salt = "salt"};
  const Secret salted = auth::salt_password(salting, Secret("\u2168")).value();
  return {.name = std::move(user),
          .mechanism = static_cast<std::int8_t>(mechanism),
          .iterations = 4096,
          .salt = SharedBytes::copy_of(as_bytes(salting.salt)),
          .salted_password = SharedBytes::copy_of(as_bytes(salted.reveal()))};
}

class Users : public ::testing::Test, protected SaslRig {
 protected:
  Users() : SaslRig(handlers::handler_table()) {}

  Errors alter(const Alter& request) {
    Errors errors;
    const auto answer = admin.call<wire::AlterUserScramCredentialsResponse>(request, 0);
    errors.reserve(answer.results.size());
    for (const auto& row : answer.results) errors.push_back(error_of(row));
    return errors;
  }
  std::string describe(const Describe& request) {
    std::string text;
    const auto answer = admin.call<wire::DescribeUserScramCredentialsResponse>(request, 0);
    for (const auto& row : answer.results) {
      text += row.user + ":" + std::to_string(row.error_code);
      for (const auto& info : row.credential_infos)
        text += " " + std::to_string(info.mechanism) + "/" + std::to_string(info.iterations);
      text += ";";
    }
    return text;
  }

  /// This client uses the listener without SASL.
  RawClient admin = rig.connect();
};

TEST_F(Users, a_user_signs_in_with_either_form_of_its_password_until_it_is_deleted) {
  ASSERT_EQ(alter({.upsertions = {upsertion("a,b=c")}}), Errors{K::none});
  RawClient as_typed = connect();
  RawClient normalised = connect();
  EXPECT_EQ(error_of(by_scram(as_typed, "a,b=c", "\u2168")), K::none);
  EXPECT_EQ(error_of(by_scram(normalised, "a,b=c", "IX")), K::none);
  ASSERT_EQ(alter({.deletions = {{"a,b=c", 1}}}), Errors{K::none});
  EXPECT_TRUE(as_typed.closes(3s));
}

TEST_F(Users, are_described_by_mechanism_and_iterations) {
  alter({.upsertions = {upsertion("b"), upsertion("aa")}});
  alter({.upsertions = {upsertion("b", 2)}});
  const std::string all = "aa:0 1/4096;b:0 1/4096 2/4096;";
  EXPECT_EQ(describe({.users = std::nullopt}), all);
  EXPECT_EQ(describe({.users = std::vector<Describe::UserName>()}), all);
  EXPECT_EQ(describe({.users = {{{"aa"}, {"b"}, {"b"}, {"c"}}}}), "aa:0 1/4096;b:92;c:91;");
}

TEST_F(Users, each_user_of_a_request_has_its_own_outcome) {
  Alter request{.deletions = {{"a", 1}, {"b", 1}},
                .upsertions = {upsertion(""), upsertion("b"), upsertion("c"), upsertion("d"),
                               upsertion("e"), upsertion("f")}};
  request.upsertions[2].mechanism = 3;
  request.upsertions[3].iterations = -1;
  request.upsertions[4].salted_password = {};
  EXPECT_EQ(alter(request),
            (Errors{K::unacceptable_credential, K::resource_not_found, K::duplicate_resource,
                    K::unsupported_sasl_mechanism, K::unacceptable_credential,
                    K::unacceptable_credential, K::none}));
  EXPECT_EQ(describe({}), "f:0 1/4096;");
}

TEST_F(Users, a_change_is_audited) {
  set_password("al", "secret");
  RawClient al = connect();
  by_plain(al, "al", "secret");
  al.call<wire::AlterUserScramCredentialsResponse>(Alter{.upsertions = {upsertion("bo")}}, 0);
  EXPECT_THAT(rig.log.lines, ::testing::ElementsAre(::testing::ContainsRegex(
                                 "changed principal=User:al .*User:bo.*SCRAM-SHA-256 set")));
}

TEST_F(Users, an_old_cluster_is_told_to_raise_its_level) {
  stored().outcome = {.refusal = api::Refusal::unsupported_level};
  const auto answer =
      admin.call<wire::AlterUserScramCredentialsResponse>(Alter{.upsertions = {upsertion("a")}}, 0);
  EXPECT_THAT(answer.results.at(0).error_message.value(),
              ::testing::HasSubstr("weir feature raise 2"));
}

TEST_F(Users, a_listener_without_sasl_refuses_it_and_keeps_the_connection) {
  EXPECT_EQ(handshake(admin, "PLAIN"), K::illegal_sasl_state);
  EXPECT_EQ(error_of(send_token(admin, "token")), K::illegal_sasl_state);
  EXPECT_FALSE(admin.closes(1s));
}

}  // namespace
}  // namespace weir::broker::testing
