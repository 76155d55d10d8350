#include "broker/sign_in/options.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace weir::broker {
namespace {

using ::testing::EndsWith;
using ::testing::HasSubstr;

std::string problem(const config::StaticValues& given) {
  const Result<SignInOptions> options = sign_in_options(given, {"IN"});
  return options ? "" : options.error().message;
}

TEST(SignInOptions, the_most_specific_value_counts) {
  const SignInOptions options =
      sign_in_options({{"connections.max.reauth.ms", "9223372036854775807"},
                       {"listener.name.in.sasl.enabled.mechanisms", "PLAIN, SCRAM-SHA-512"},
                       {"listener.name.in.connections.max.reauth.ms", "2000"},
                       {"listener.name.in.plain.connections.max.reauth.ms", "0"}},
                      {"IN", "OUT"})
          .value();
  const SaslListener& in = options.listeners.at("IN");
  EXPECT_EQ(in.find("SCRAM-SHA-256"), nullptr);
  EXPECT_EQ(in.find("SCRAM-SHA-512")->lifetime_max, 2s);
  EXPECT_EQ(in.find("PLAIN")->lifetime_max, std::nullopt);
  EXPECT_GT(options.listeners.at("OUT").find("SCRAM-SHA-256")->lifetime_max, 1000h);
}

TEST(SignInOptions, refuses_what_would_not_work_as_meant) {
  EXPECT_THAT(problem({{"sasl.enabled.mechanisms", "PLAIN,GSSAPI"}}), HasSubstr("not have GSSAPI"));
  EXPECT_THAT(problem({{"sasl.enabled.mechanisms", ""}}), HasSubstr("nobody could sign in"));
  EXPECT_THAT(problem({{"sasl.server.max.receive.size", "0"}}), HasSubstr("nobody"));
  EXPECT_THAT(problem({{"sasl.server.callback.handler.class", "my.Ldap"}}), HasSubstr("my.Ldap"));
}

TEST(SignInOptions, oauth_is_offered_where_there_are_keys_and_needs_issuer_and_audience) {
  config::StaticValues given{
      {"listener.name.in.oauthbearer.sasl.oauthbearer.jwks.endpoint.url", "file:/etc/keys"}};
  EXPECT_THAT(problem(given), HasSubstr("needs sasl.oauthbearer.expected.issuer"));
  given["sasl.oauthbearer.expected.issuer"] = "me";
  EXPECT_THAT(problem(given), HasSubstr("needs sasl.oauthbearer.expected.audience"));
  given["sasl.oauthbearer.allow.unverified.audience"] = "TRUE";
  const SignInOptions options = sign_in_options(given, {"IN", "OUT"}).value();
  EXPECT_EQ(options.listeners.at("IN").oauth.value().keys_file, "/etc/keys");
  EXPECT_EQ(options.listeners.at("OUT").find(kOAuthBearer), nullptr);
  EXPECT_THAT(problem({{"sasl.enabled.mechanisms", "OAUTHBEARER"}}), HasSubstr("unsigned tokens"));
}

TEST(SignInOptions, a_jaas_list_of_users_is_refused_with_its_replacement_and_no_password) {
  EXPECT_THAT(problem({{"listener.name.in.plain.sasl.jaas.config",
                        R"(a.PlainLoginModule required username="al" password="x \" user_pw=1"
                           user_al="hunter2" user_bo = user_hunter3 "user_c@d"='4';)"}}),
              EndsWith(": weir user create al; weir user create bo; weir user create c@d"));
}

TEST(SignInOptions, a_jaas_text_without_users_is_accepted) {
  EXPECT_EQ(problem({{"sasl.jaas.config", "a.ScramLoginModule required username=\"user_a"}}), "");
}

TEST(SignInOptions, are_not_looked_at_without_a_listener_that_needs_them) {
  EXPECT_TRUE(sign_in_options({{"sasl.enabled.mechanisms", "GSSAPI"}}, {}));
}

}  // namespace
}  // namespace weir::broker
