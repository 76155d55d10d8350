// OAUTHBEARER as a client sees it, with an issuer whose keys change or are out of reach.
#include <gmock/gmock.h>

#include "auth/issuer_for_test.h"
#include "broker/sign_in/limits.h"
#include "broker/sign_in/sign_in_for_test.h"
#include "broker/testing/echo_table.h"

namespace weir::broker::testing {
namespace {

using K = KafkaError;

const HandlerTable& table() {
  static constexpr HandlerRow kRows[] = {{17, Order::reads, nullptr}, {36, Order::reads, nullptr}};
  static constexpr HandlerTable kTable{kRows, refuse_versions};
  return kTable;
}

class OAuth : public ::testing::Test, protected SaslRig {
 protected:
  OAuth()
      : SaslRig(table(), {.given = {{"sasl.oauthbearer.jwks.endpoint.url", "https://issuer/keys"},
                                    {"sasl.oauthbearer.jwks.endpoint.refresh.ms", "60000"},
                                    {"sasl.oauthbearer.expected.issuer", "me"},
                                    {"sasl.oauthbearer.expected.audience", "weir"}}}) {
    publish("one");
    wait(10s);
    rig.log.lines.clear();
  }

  void publish(const std::string& key_id) {
    web.handler = [key_id](const http::ClientRequest&) {
      return http::FakeClient::response(200, auth::test_jwks(R"("kid": ")" + key_id + '"'));
    };
  }
  void fail_to_publish() {
    web.handler = [](const http::ClientRequest&) { return http::FakeClient::response(503); };
  }
  struct Offer {
    std::string key_id = "one";
    std::int64_t seconds_left = 600;
    std::string header = "n,,";
  };
  /// Opens a connection, and sends a token without waiting for the answer.
  RawClient offer(const Offer& what) {
    const std::int64_t expires = rig.node.loop().wall_now().value / 1000 + what.seconds_left;
    const std::string token = auth::signed_token(
        {R"({"alg": "RS256", "kid": ")" + what.key_id + R"("})",
         R"({"iss": "me", "aud": "weir", "sub": "al", "exp": )" + std::to_string(expires) + "}"});
    RawClient client = connect();
    EXPECT_EQ(handshake(client, "OAUTHBEARER"), K::none);
    client.send(token_request(what.header + "\1auth=Bearer " + token + "\1\1"), 2);
    return client;
  }
  TokenAnswer answer_to(const Offer& what) { return offer(what).receive<TokenAnswer>(2); }
};

TEST_F(OAuth, a_session_lasts_as_long_as_its_token) {
  const TokenAnswer answer = answer_to({});
  EXPECT_EQ(error_of(answer), K::none);
  EXPECT_NEAR(static_cast<double>(answer.session_lifetime_ms), 599'500, 600);
  EXPECT_NEAR(static_cast<double>(answer_to({.seconds_left = -10}).session_lifetime_ms), 19'500,
              600);
}

TEST_F(OAuth, the_client_is_told_why_its_token_is_refused) {
  const TokenAnswer answer = answer_to({.seconds_left = -31});
  EXPECT_EQ(error_of(answer), K::sasl_authentication_failed);
  EXPECT_EQ(answer.error_message, "Authentication failed: the token has expired");
}

TEST_F(OAuth, a_bearer_may_act_as_nobody_else) {
  EXPECT_EQ(error_of(answer_to({.header = "n,a=al,"})), K::none);
  EXPECT_EQ(error_of(answer_to({.header = "n,a=admin,"})), K::sasl_authentication_failed);
}

TEST_F(OAuth, a_new_key_counts_at_once_and_the_old_one_no_more) {
  publish("two");
  EXPECT_EQ(error_of(answer_to({.key_id = "two"})), K::none);
  EXPECT_EQ(error_of(answer_to({.key_id = "one"})), K::sasl_authentication_failed);
}

TEST_F(OAuth, a_withdrawn_key_is_noticed_at_the_next_refresh) {
  publish("two");
  wait(61s);
  EXPECT_EQ(error_of(answer_to({.key_id = "one"})), K::sasl_authentication_failed);
}

TEST_F(OAuth, unknown_keys_cause_few_fetches) {
  const std::size_t before = web.requests.size();
  std::vector<RawClient> clients;
  clients.reserve(20);
  for (int i = 0; i < 20; ++i) clients.push_back(offer({.key_id = std::to_string(i)}));
  for (RawClient& client : clients)
    EXPECT_EQ(error_of(client.receive<TokenAnswer>(2)), K::sasl_authentication_failed);
  EXPECT_LE(web.requests.size() - before, 2u);
}

TEST_F(OAuth, while_the_issuer_is_away_known_keys_work_and_others_get_no_verdict) {
  fail_to_publish();
  wait(10min);
  EXPECT_EQ(error_of(answer_to({})), K::none);
  EXPECT_FALSE(offer({.key_id = "two"}).next_frame());
  EXPECT_EQ(rig.log.count("jwks_unavailable error=\"HTTP status 503\""), 1u);
  publish("two");
  EXPECT_EQ(error_of(answer_to({.key_id = "two"})), K::none);
}

TEST_F(OAuth, is_a_way_in_without_any_user) {
  EXPECT_THAT(sign_in.listeners_without_way_in(), ::testing::IsEmpty());
}

}  // namespace
}  // namespace weir::broker::testing
