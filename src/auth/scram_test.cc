#include <gtest/gtest.h>

#include "auth/decoys.h"
#include "auth/scram_client.h"
#include "auth/scram_proof.h"
#include "auth/scram_server.h"
#include "crypto/base64.h"

namespace weir::auth {
namespace {

// The example of RFC 7677, section 3.
constexpr const char* kClientNonce = "rOprNGfwEbeRWgbNEkqO";
constexpr const char* kServerNonce = "%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0";
constexpr const char* kClientFirst = "n,,n=user,r=rOprNGfwEbeRWgbNEkqO";
constexpr const char* kServerFirst =
    "r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,s=W22ZaJ0SNY7soEsUEjb6gQ==,i=4096";
constexpr const char* kClientFinal =
    "c=biws,r=rOprNGfwEbeRWgbNEkqO%hvYDpWUa2RaTCAfuxFIlj)hNlF$k0,"
    "p=dHzbZapWIk4jUhN+Ute9ytag9zjfMHgsqmmiz7AndVQ=";
constexpr const char* kServerFinal = "v=6rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4=";

Salting salting(ScramMechanism mechanism = ScramMechanism::sha256) {
  const auto salt = crypto::base64_decode("W22ZaJ0SNY7soEsUEjb6gQ==").value();
  return {.mechanism = mechanism, .salt = std::string(as_text(salt))};
}

Credential credential(const char* password = "pencil") {
  return credential_of_password(salting(), Secret(password)).value();
}

ScramServer challenged(const char* nonce = kServerNonce) {
  ScramServer server = ScramServer::begin(kClientFirst).value();
  server.challenge(credential(), nonce);
  return server;
}

ScramClient client_of_the_example() {
  return ScramClient({.user = "user", .password = Secret("pencil"), .nonce = kClientNonce});
}

bool signs_in(const Credential& known, const char* password) {
  ScramClient client({.mechanism = known.salting.mechanism,
                      .user = "user",
                      .password = Secret(password),
                      .nonce = "c"});
  ScramServer server = ScramServer::begin(client.first()).value();
  const auto last = server.finish(client.prove(server.challenge(known, "s")).value());
  return last && client.verify(*last);
}

/// Completes a last message of the example's exchange with the proof that fits it.
std::string with_proof(const std::string& without_proof) {
  const std::string salted = salt_password(salting(), Secret("pencil")).value().reveal();
  const std::string transcript =
      std::string(kClientFirst).substr(3) + "," + kServerFirst + "," + without_proof;
  const ScramMechanism mechanism = ScramMechanism::sha256;
  const std::string mask = signature(mechanism, keys_of(mechanism, salted).stored, transcript);
  const std::string proof = masked(client_key_of(mechanism, salted).reveal(), as_bytes(mask));
  return without_proof + ",p=" + crypto::base64_encode(as_bytes(proof));
}

TEST(Scram, the_server_follows_the_example_of_rfc_7677) {
  ScramServer server = ScramServer::begin(kClientFirst).value();
  EXPECT_EQ(server.user(), "user");
  EXPECT_FALSE(server.names_token());
  EXPECT_EQ(server.challenge(credential(), kServerNonce), kServerFirst);
  EXPECT_EQ(server.finish(kClientFinal).value(), kServerFinal);
}

TEST(Scram, the_client_follows_the_example_of_rfc_7677) {
  ScramClient client = client_of_the_example();
  EXPECT_EQ(client.first(), kClientFirst);
  EXPECT_EQ(client.prove(kServerFirst).value(), kClientFinal);
  EXPECT_TRUE(client.verify(kServerFinal));
}

TEST(Scram, only_the_right_password_signs_in) {
  for (const ScramMechanism mechanism : kScramMechanisms) {
    const Credential known = credential_of_password(salting(mechanism), Secret("pencil")).value();
    EXPECT_TRUE(signs_in(known, "pencil"));
    EXPECT_FALSE(signs_in(known, "pencils"));
    EXPECT_FALSE(signs_in(Decoys(Secret("key")).make({"user", mechanism}), ""));
  }
}

TEST(Scram, a_unicode_password_works_whether_or_not_the_client_normalises_it) {
  const Credential known = credential("I\u00adX\u00aa");
  EXPECT_TRUE(signs_in(known, "I\u00adX\u00aa"));
  EXPECT_TRUE(signs_in(known, "IXa"));
}

TEST(Scram, a_recorded_exchange_does_not_work_again) {
  EXPECT_FALSE(challenged("another").finish(kClientFinal));
}

TEST(Scram, the_last_message_must_repeat_header_and_nonce) {
  const std::string nonce = std::string(kClientNonce) + kServerNonce;
  const ScramServer server = challenged();
  EXPECT_TRUE(server.finish(with_proof("c=biws,r=" + nonce + ",x=ignored")));
  EXPECT_FALSE(server.finish(with_proof("c=eSws,r=" + nonce)));
  EXPECT_FALSE(server.finish(with_proof("c=biws,r=" + nonce + "x")));
  EXPECT_FALSE(server.finish(with_proof("r=" + nonce)));
}

TEST(Scram, accepts_the_doubled_nonce_of_old_librdkafka) {
  EXPECT_TRUE(challenged().finish(
      with_proof(std::string("c=biws,r=") + kClientNonce + kClientNonce + kServerNonce)));
}

TEST(Scram, names_may_hold_commas_and_equals_signs) {
  const ScramClient client({.user = "CN=a,b=2C", .nonce = "c", .is_token = true});
  EXPECT_EQ(client.first(), "n,,n=CN=3Da=2Cb=3D2C,r=c,tokenauth=true");
  const ScramServer server = ScramServer::begin(client.first()).value();
  EXPECT_EQ(server.user(), "CN=a,b=2C");
  EXPECT_TRUE(server.names_token());
}

TEST(Scram, a_user_may_act_as_nobody_else) {
  EXPECT_TRUE(ScramServer::begin("n,a=user,n=user,r=c"));
  EXPECT_FALSE(ScramServer::begin("n,a=admin,n=user,r=c"));
}

TEST(Scram, refuses_a_malformed_first_message) {
  for (const char* message :
       {"", "n", "n,", "n,,", "n,,n=u", "n,,n=u,r=", "n,,n=,r=c", "n,,r=c,n=u", "n,,n=a=b,r=c",
        "n,,n=a=2,r=c", "n,,n=u,r=a b", "n,,m=x,n=u,r=c", "n,x,n=u,r=c", "n,,n=u,r=c,x",
        "p=tls-unique,,n=u,r=c"})
    EXPECT_FALSE(ScramServer::begin(message)) << message;
  EXPECT_FALSE(ScramServer::begin("n,,n=" + std::string(kUserBytesMax + 1, 'u') + ",r=c"));
  EXPECT_FALSE(ScramServer::begin("n,,n=u,r=" + std::string(kScramMessageBytesMax, 'c')));
}

TEST(Scram, refuses_a_malformed_proof) {
  const std::string start = std::string("c=biws,r=") + kClientNonce + kServerNonce;
  const ScramServer server = challenged();
  for (const char* end : {"", ",p=", ",p=AAAA", ",p=*"})
    EXPECT_FALSE(server.finish(start + end)) << end;
}

TEST(Scram, the_client_distrusts_a_weak_or_foreign_challenge) {
  ScramClient client({.user = "user", .password = Secret("pencil"), .nonce = "c"});
  EXPECT_TRUE(client.prove("r=cs,s=AAAA,i=4096"));
  for (const char* message : {"", "r=xs,s=AAAA,i=4096", "r=c,s=AAAA,i=4096", "r=cs,s=,i=4096",
                              "r=cs,s=AAAA,i=1", "r=cs,s=AAAA,i=4294971392", "r=cs,s=AAAA"})
    EXPECT_FALSE(client.prove(message)) << message;
}

TEST(Scram, the_client_distrusts_a_server_that_lacks_the_password) {
  ScramClient client = client_of_the_example();
  ASSERT_TRUE(client.prove(kServerFirst));
  for (const char* message :
       {"", "v=", "e=other-error", "v=7rriTRBi23WpRR/wtup+mMhUZUn/dB5nLTJRsjl95G4="})
    EXPECT_FALSE(client.verify(message)) << message;
}

}  // namespace
}  // namespace weir::auth
