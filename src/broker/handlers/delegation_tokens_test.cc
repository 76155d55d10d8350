// The life of a delegation token, as its holders and others see it.
#include "broker/handlers/handlers.h"
#include "broker/sign_in/limits.h"
#include "broker/sign_in/sign_in_for_test.h"
#include "broker/testing/fake_authorizer.h"
#include "crypto/base64.h"
#include "wire/alter_user_scram_credentials.h"
#include "wire/create_delegation_token.h"
#include "wire/describe_delegation_token.h"
#include "wire/expire_delegation_token.h"
#include "wire/renew_delegation_token.h"

namespace weir::broker::testing {
namespace {

using K = KafkaError;
using Create = wire::CreateDelegationTokenRequest;
using Token = wire::CreateDelegationTokenResponse;
using Describe = wire::DescribeDelegationTokenRequest;
using Described = wire::DescribeDelegationTokenResponse;

/// This is a base class so that it outlives the broker.
struct WithRights {
  FakeAuthorizer rights;
};

class DelegationTokens : public ::testing::Test, protected WithRights, protected SaslRig {
 protected:
  explicit DelegationTokens(const char* key = "key")
      : SaslRig(handlers::handler_table(),
                {.given = {{"delegation.token.secret.key", key},
                           {"delegation.token.expiry.time.ms", "60000"},
                           {"delegation.token.max.lifetime.ms", "100000"},
                           {"delegation.token.expiry.check.interval.ms", "200000"}},
                 .authorizer = &rights}) {}

  RawClient signed_in(const std::string& user) {
    set_password(user, "secret");
    RawClient client = connect();
    EXPECT_EQ(error_of(by_plain(client, user, "secret")), K::none);
    return client;
  }
  Token create(const Create& request = {}) { return al.call<Token>(request, 3); }
  static TokenAnswer use(RawClient& client, const Token& token, int mechanism = 1) {
    return by_scram(client, {.mechanism = *auth::scram_mechanism_of(mechanism),
                             .user = token.token_id,
                             .password = Secret(crypto::base64_encode(token.hmac.view())),
                             .is_token = true});
  }
  bool works(const Token& token, int mechanism = 1) {
    RawClient client = connect();
    return error_of(use(client, token, mechanism)) == K::none;
  }
  static auto renew(RawClient& client, const Token& token) {
    return client.call<wire::RenewDelegationTokenResponse>(
        wire::RenewDelegationTokenRequest{token.hmac, INT64_MAX}, 2);
  }
  static auto expire(RawClient& client, const Token& token, std::int64_t period_ms) {
    return client.call<wire::ExpireDelegationTokenResponse>(
        wire::ExpireDelegationTokenRequest{token.hmac, period_ms}, 2);
  }
  static std::size_t seen_by(RawClient& client, const Describe& request = {std::nullopt}) {
    return client.call<Described>(request, 3).tokens.size();
  }
  const api::SecurityRecords& records() { return stored().records(api::SecurityKind::token); }

  RawClient al = signed_in("al");
  RawClient bo = signed_in("bo");
  const Create for_bo{.owner_principal_type = "User", .owner_principal_name = "bo"};
};

TEST_F(DelegationTokens, a_token_signs_in_as_its_owner_for_the_time_that_is_left) {
  const Token token = create(for_bo);
  RawClient client = connect();
  EXPECT_NEAR(static_cast<double>(use(client, token).session_lifetime_ms), 59'500, 500);
  client.call<wire::AlterUserScramCredentialsResponse>(
      wire::AlterUserScramCredentialsRequest{.deletions = {{"al", 1}}}, 0);
  EXPECT_EQ(rig.log.count("changed principal=User:bo"), 1u);
}

TEST_F(DelegationTokens, an_expired_token_is_refused_and_later_removed) {
  const Token token = create();
  EXPECT_TRUE(works(token, 2));
  wait(61s);
  EXPECT_FALSE(works(token));
  EXPECT_EQ(error_of(renew(al, token)), K::delegation_token_expired);
  wait(120s);
  create();
  wait(30s);
  EXPECT_EQ(records().size(), 1u);
  EXPECT_EQ(error_of(renew(al, token)), K::delegation_token_not_found);
}

TEST_F(DelegationTokens, the_hmac_is_neither_stored_nor_logged) {
  const Token token = create();
  for (const std::string& form :
       {std::string(as_text(token.hmac.view())), crypto::base64_encode(token.hmac.view())}) {
    EXPECT_FALSE(records().at(token.token_id).contains(form));
    EXPECT_EQ(rig.log.count(form), 0u);
  }
}

TEST_F(DelegationTokens, renewals_end_at_the_longest_life) {
  const Token token = create({.renewers = {{"User", "bo"}}, .max_lifetime_ms = INT64_MAX});
  EXPECT_EQ(token.expiry_timestamp_ms - token.issue_timestamp_ms, 60'000);
  wait(50s);
  EXPECT_EQ(renew(bo, token).expiry_timestamp_ms, token.issue_timestamp_ms + 100'000);
  EXPECT_EQ(expire(bo, token, INT64_MAX).expiry_timestamp_ms, token.max_timestamp_ms);
  wait(20s);
  EXPECT_TRUE(works(token));
}

TEST_F(DelegationTokens, only_holders_renew_or_expire) {
  const Token token = create();
  EXPECT_EQ(error_of(renew(bo, token)), K::delegation_token_owner_mismatch);
  EXPECT_EQ(error_of(expire(bo, token, -1)), K::delegation_token_owner_mismatch);
}

TEST_F(DelegationTokens, removal_closes_the_connections_of_a_token) {
  const Token token = create();
  RawClient client = connect();
  use(client, token);
  EXPECT_EQ(error_of(expire(al, token, -1)), K::none);
  EXPECT_TRUE(client.closes(3s));
  EXPECT_FALSE(works(token));
}

TEST_F(DelegationTokens, neither_a_token_nor_an_anonymous_client_may_ask) {
  const Token token = create();
  RawClient client = connect();
  use(client, token);
  EXPECT_EQ(error_of(renew(client, token)), K::delegation_token_request_not_allowed);
  EXPECT_EQ(error_of(rig.connect().call<Token>(Create(), 1)),
            K::delegation_token_request_not_allowed);
}

TEST_F(DelegationTokens, a_token_for_another_user_needs_a_right_on_that_user) {
  rights.denied = {"create_tokens user User:al", "create_tokens user User:bo"};
  EXPECT_EQ(error_of(create()), K::none);
  EXPECT_EQ(error_of(create(for_bo)), K::delegation_token_authorization_failed);
}

TEST_F(DelegationTokens, others_see_a_token_by_a_right_on_it_or_on_its_owner) {
  const Token token = create();
  const std::string on_token = "describe delegation_token " + token.token_id;
  const std::string on_owner = "describe_tokens user User:al";
  for (const std::string& right : {on_token, on_owner}) {
    rights.denied = {right};
    EXPECT_EQ(seen_by(bo), 1u) << right;
  }
  rights.denied = {on_token, on_owner};
  EXPECT_EQ(seen_by(bo), 0u);
  EXPECT_EQ(al.call<Described>(Describe{std::nullopt}, 1).tokens.at(0).hmac, token.hmac);
}

TEST_F(DelegationTokens, are_listed_by_any_of_their_holders) {
  create({.renewers = {{"User", "cy"}}});
  create(for_bo);
  using Owners = std::vector<Describe::DescribeDelegationTokenOwner>;
  EXPECT_EQ(seen_by(al, {Owners()}), 0u);
  EXPECT_EQ(seen_by(al, {Owners{{"User", "cy"}}}), 1u);
  EXPECT_EQ(seen_by(al, {Owners{{"User", "al"}}}), 2u);
}

TEST_F(DelegationTokens, a_deleted_user_keeps_no_token_and_gets_no_new_one) {
  const Token asked_for = create(for_bo);
  const Token of_bo = bo.call<Token>(Create(), 3);
  bo.call<wire::AlterUserScramCredentialsResponse>(
      wire::AlterUserScramCredentialsRequest{.deletions = {{"al", 1}}}, 0);
  EXPECT_FALSE(works(asked_for));
  EXPECT_TRUE(works(of_bo));
  rig.engine.unseen_change = [this] { delete_user("bo"); };
  EXPECT_EQ(error_of(bo.call<Token>(Create(), 3)), K::delegation_token_request_not_allowed);
}

TEST_F(DelegationTokens, names_and_numbers_are_limited) {
  EXPECT_EQ(error_of(create({.renewers = {{"Group", "g"}}})), K::invalid_principal_type);
  EXPECT_EQ(error_of(create({.renewers = {{"User", std::string(kTokenNamesBytesMax, 'r')}}})),
            K::invalid_request);
  const std::string value = records().at(create().token_id);
  for (std::size_t i = 1; i < kTokensPerRequesterMax; ++i)
    stored().write({api::SecurityKind::token, std::to_string(i), value});
  EXPECT_EQ(error_of(create()), K::policy_violation);
  EXPECT_EQ(error_of(bo.call<Token>(Create(), 3)), K::none);
}

TEST_F(DelegationTokens, a_token_of_another_secret_key_does_not_work) {
  const Token token = create();
  Accounts other(stored(), {.token_key = Secret("another")});
  Accounts same(stored(), {.token_key = Secret("key")});
  const auth::CredentialName name{token.token_id, auth::ScramMechanism::sha256};
  EXPECT_FALSE(other.of_token(name, WallMillis(0)).identity);
  EXPECT_TRUE(same.of_token(name, WallMillis(0)).identity);
}

TEST_F(DelegationTokens, asking_for_a_token_does_not_show_the_decoy_of_a_user) {
  const auth::CredentialName name{"nobody", auth::ScramMechanism::sha256};
  EXPECT_NE(sign_in.accounts().of_token(name, WallMillis(0)).credential.salting.salt,
            sign_in.accounts().of_user(name).credential.salting.salt);
}

class WithoutSecretKey : public DelegationTokens {
 protected:
  WithoutSecretKey() : DelegationTokens("") {}
};

TEST_F(WithoutSecretKey, there_are_no_tokens) {
  EXPECT_EQ(error_of(create()), K::delegation_token_auth_disabled);
}

}  // namespace
}  // namespace weir::broker::testing
