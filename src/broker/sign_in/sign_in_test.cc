// Sign-in as a client sees it, with handlers that do as they are told.
#include "broker/sign_in/limits.h"
#include "broker/sign_in/sign_in_for_test.h"
#include "broker/testing/echo_table.h"

namespace weir::broker::testing {
namespace {

using K = KafkaError;
constexpr std::int16_t kApiVersions = 18;

rt::Task<Reply> echo_and_log_principal(Broker& broker, RequestContext& context, SharedBytes body) {
  broker.log().debug("served", {{"principal", context.connection.principal}});
  return echo(broker, context, std::move(body));
}

rt::Task<Reply> throttled(Broker&, RequestContext& context, SharedBytes) {
  context.throttle = 2 * kSignInMax;
  co_return Reply::silent();
}

/// Stands for a parked fetch.
rt::Task<Reply> park(Broker& broker, RequestContext& context, SharedBytes) {
  while (!context.connection.cancelled) co_await rt::sleep_for(*context.connection.lane, 100ms);
  broker.log().debug("unparked");
  co_return Reply::silent();
}

const HandlerTable& table() {
  static constexpr HandlerRow kRows[] = {{kAppend, Order::reads, park},
                                         {kRead, Order::reads, echo_and_log_principal},
                                         {17, Order::reads, nullptr},
                                         {kApiVersions, Order::reads, throttled},
                                         {36, Order::reads, nullptr}};
  static constexpr HandlerTable kTable{kRows, refuse_versions};
  return kTable;
}

bool is_served(RawClient& client) {
  client.send(echo_request(kRead, 0, 1));
  return client.next_frame().has_value();
}

std::string raw_frame(const std::string& token) {
  return std::string(3, '\0') + static_cast<char>(token.size()) + token;
}

class SigningIn : public ::testing::Test, protected SaslRig {
 protected:
  explicit SigningIn(config::StaticValues given = {})
      : SaslRig(table(), {.given = std::move(given)}) {
    set_password("al", "secret");
  }
  std::string challenge_for(const std::string& user) {
    RawClient other = connect();
    handshake(other, "SCRAM-SHA-256");
    const std::string text(as_text(send_token(other, "n,,n=" + user + ",r=c").auth_bytes.view()));
    return text.substr(text.find(",s="));
  }
  std::uint64_t hashes() { return metrics.counter("weir_password_hashes_total", "").value(); }
  /// Opens a connection, and sends a password without waiting for the answer.
  RawClient offer(const std::string& password, const std::string& host = "client") {
    RawClient other = connect(host);
    handshake(other, "PLAIN");
    other.send(token_request(auth::plain_message({"al", Secret(password)})), 2);
    return other;
  }

  RawClient client = connect();
};

TEST_F(SigningIn, scram_gives_the_connection_its_principal) {
  const TokenAnswer answer = by_scram(client, "al", "secret");
  EXPECT_EQ(error_of(answer), K::none);
  EXPECT_EQ(answer.session_lifetime_ms, 0);
  EXPECT_TRUE(is_served(client));
  EXPECT_EQ(rig.log.count("served principal=User:al"), 1u);
}

TEST_F(SigningIn, plain_accepts_the_password_of_either_credential) {
  set_password("bo", "long", auth::ScramMechanism::sha512);
  EXPECT_EQ(error_of(by_plain(client, "al", "secret")), K::none);
  RawClient other = connect();
  EXPECT_EQ(error_of(by_plain(other, "bo", "long")), K::none);
  EXPECT_TRUE(is_served(other));
}

TEST_F(SigningIn, raw_tokens_follow_the_first_version_of_the_handshake) {
  set_password("a", "b");
  ASSERT_EQ(handshake(client, "PLAIN", 0), K::none);
  client.send(raw_frame(auth::plain_message({"a", Secret("b")})));
  EXPECT_EQ(client.next_frame().value().size(), 0u);
  EXPECT_TRUE(is_served(client));

  RawClient wrong = connect();
  ASSERT_EQ(handshake(wrong, "PLAIN", 0), K::none);
  wrong.send(raw_frame(auth::plain_message({"a", Secret("c")})));
  EXPECT_FALSE(is_served(wrong));
}

TEST_F(SigningIn, a_failure_is_answered_late_and_then_the_connection_closes) {
  const MonoTime began = rig.world.now();
  EXPECT_EQ(error_of(by_scram(client, "al", "wrong")), K::sasl_authentication_failed);
  EXPECT_GE(rig.world.now() - began, 100ms);
  EXPECT_TRUE(client.closes(1s));
  ASSERT_EQ(rig.log.lines.size(), 1u);
  EXPECT_EQ(rig.log.count("sign_in_failed user=al"), 1u);
}

TEST_F(SigningIn, a_request_right_behind_a_wrong_password_is_not_served) {
  RawClient hasty = offer("wrong");
  hasty.send(echo_request(kRead, 0, 1));
  EXPECT_TRUE(hasty.closes(1s));
  EXPECT_EQ(rig.log.count("served"), 0u);
}

TEST_F(SigningIn, a_request_right_behind_the_right_password_is_served) {
  RawClient hasty = offer("secret");
  hasty.send(echo_request(kRead, 0, 1));
  wait(1s);
  EXPECT_EQ(rig.log.count("served principal=User:al"), 1u);
}

TEST_F(SigningIn, a_failure_does_not_tell_whether_the_user_exists) {
  using SignInAs = TokenAnswer (*)(RawClient&, std::string, std::string);
  for (const SignInAs sign_in_as : {SignInAs(by_plain), SignInAs(by_scram)}) {
    RawClient known = connect();
    RawClient unknown = connect();
    EXPECT_EQ(sign_in_as(known, "al", "wrong"), sign_in_as(unknown, "nobody", "wrong"));
  }
  EXPECT_EQ(challenge_for("nobody"), challenge_for("nobody"));
  EXPECT_EQ(challenge_for("nobody").size(), challenge_for("al").size());
}

TEST_F(SigningIn, decoys_come_from_the_key_of_the_cluster) {
  ASSERT_EQ(stored().records(api::SecurityKind::secret).size(), 1u);
  const std::string before = challenge_for("nobody");
  stored().write({api::SecurityKind::secret, std::string(auth::kDecoyKeyName), "another"});
  EXPECT_NE(challenge_for("nobody"), before);
}

TEST_F(SigningIn, an_unknown_mechanism_is_answered_with_those_on_offer) {
  const auto answer =
      client.call<wire::SaslHandshakeResponse>(wire::SaslHandshakeRequest{"GSSAPI"}, 1);
  EXPECT_EQ(error_of(answer), K::unsupported_sasl_mechanism);
  EXPECT_EQ(answer.mechanisms,
            (std::vector<std::string>{"SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN"}));
  EXPECT_TRUE(client.closes(1s));
}

TEST_F(SigningIn, nothing_is_served_before_it) {
  EXPECT_FALSE(is_served(client));
  EXPECT_EQ(rig.log.count("the client must be set up for SASL"), 1u);
}

TEST_F(SigningIn, a_large_frame_is_refused_before_it_and_served_after_it) {
  const std::string large = echo_request(kRead, 0, 1, kSignInFrameBytesMax);
  RawClient stranger = connect();
  stranger.send(large.substr(0, 4));
  EXPECT_TRUE(stranger.closes(1s));
  by_scram(client, "al", "secret");
  client.send(large);
  EXPECT_TRUE(client.next_frame());
}

TEST_F(SigningIn, silent_and_slow_peers_are_closed) {
  RawClient slow = connect();
  RawClient signed_in = connect();
  by_scram(signed_in, "al", "secret");
  wait(kSignInMax - 2s);
  EXPECT_EQ(handshake(slow, "PLAIN"), K::none);
  EXPECT_TRUE(client.closes(4s));
  EXPECT_TRUE(slow.closes(2s));
  EXPECT_TRUE(is_served(signed_in));
}

TEST_F(SigningIn, its_deadline_does_not_run_while_the_client_is_throttled) {
  client.send(raw_frame(std::string("\0\x12\0\0\0\0\0\1\0\0", 10)));
  EXPECT_FALSE(client.closes(2 * kSignInMax));
  EXPECT_EQ(error_of(by_scram(client, "al", "secret")), K::none);
}

TEST_F(SigningIn, a_user_made_on_another_broker_counts_at_once) {
  rig.engine.unseen_change = [this] { set_password("bo", "new"); };
  EXPECT_EQ(error_of(by_scram(client, "bo", "new")), K::none);
}

TEST_F(SigningIn, without_the_store_there_is_no_verdict) {
  rig.engine.failure = ErrorCode::unavailable;
  EXPECT_FALSE(offer("secret").next_frame());
  EXPECT_EQ(rig.log.count("the store did not answer"), 1u);
}

TEST_F(SigningIn, a_flood_causes_few_barriers_and_does_not_wait_for_them) {
  const MonoTime began = rig.world.now();
  for (int i = 0; i < 100; ++i)
    ASSERT_EQ(error_of(offer("secret").receive<TokenAnswer>(2)), K::none);
  const Duration took = rig.world.now() - began;
  EXPECT_LE(rig.engine.barriers, kSignInBarrierBurst + 1 + took / kSignInBarrierGap);
  EXPECT_LT(rig.engine.barriers, 50);
}

TEST_F(SigningIn, even_in_a_flood_no_refusal_comes_from_a_stale_state) {
  for (int i = 0; i < kSignInBarrierBurst + 1; ++i) offer("secret").next_frame();
  rig.engine.unseen_change = [this] { set_password("al", "new"); };
  EXPECT_FALSE(offer("new").next_frame());
  EXPECT_EQ(error_of(by_plain(client, "al", "new")), K::none);
}

TEST_F(SigningIn, a_password_is_hashed_once_until_its_credential_changes) {
  std::vector<RawClient> clients;
  clients.reserve(6);
  for (const char* password : {"secret", "secret", "wrong", "wrong", "secret", "wrong"})
    clients.push_back(offer(password));
  wait(1s);
  EXPECT_EQ(hashes(), 2u);
  set_password("al", "new");
  EXPECT_EQ(error_of(by_plain(client, "al", "secret")), K::sasl_authentication_failed);
}

TEST_F(SigningIn, a_deleted_user_is_cut_off_in_the_middle_of_a_parked_request) {
  by_scram(client, "al", "secret");
  client.send(echo_request(kAppend, 0, 1));
  wait(5s);
  delete_user("al");
  EXPECT_TRUE(client.closes(kGrantCheckInterval + kSweepInterval + 100ms));
  wait(1s);
  EXPECT_EQ(rig.log.count("unparked"), 1u);
}

TEST_F(SigningIn, a_session_outlasts_a_new_password_but_not_a_new_user_of_the_same_name) {
  by_plain(client, "al", "secret");
  set_password("al", "new");
  EXPECT_FALSE(client.closes(10s));
  delete_user("al");
  set_password("al", "new");
  EXPECT_TRUE(client.closes(3s));
}

TEST_F(SigningIn, admin_pages_check_passwords_even_without_the_store) {
  rig.engine.failure = ErrorCode::unavailable;
  EXPECT_TRUE(run(sign_in.check_password("al", Secret("secret"))).value());
  EXPECT_FALSE(run(sign_in.check_password("al", Secret("wrong"))).value());
  EXPECT_FALSE(run(sign_in.check_password(std::string(100'000, 'a'), Secret())).value());
}

class Renewing : public SigningIn {
 protected:
  Renewing() : SigningIn({{"connections.max.reauth.ms", "60000"}}) {
    EXPECT_EQ(by_scram(client, "al", "secret").session_lifetime_ms, 60'000);
  }
};

TEST_F(Renewing, a_session_that_is_not_renewed_ends_with_the_next_request) {
  EXPECT_FALSE(client.closes(61s));
  EXPECT_FALSE(is_served(client));
}

TEST_F(Renewing, a_late_renewal_gives_a_new_lifetime) {
  wait(100s);
  EXPECT_EQ(by_scram(client, "al", "secret").session_lifetime_ms, 60'000);
  wait(50s);
  EXPECT_TRUE(is_served(client));
}

TEST_F(Renewing, earlier_requests_are_answered_first) {
  client.send(echo_request(kRead, 30'000, 77));
  client.send(wire::SaslHandshakeRequest{"SCRAM-SHA-256"}, 1);
  EXPECT_EQ(client.next_frame().value().size(), 8u);
  EXPECT_EQ(error_of(client.receive<wire::SaslHandshakeResponse>(1)), K::none);
}

TEST_F(Renewing, another_user_is_refused) {
  set_password("bo", "secret");
  EXPECT_EQ(error_of(by_scram(client, "bo", "secret")), K::sasl_authentication_failed);
  EXPECT_TRUE(client.closes(1s));
}

TEST_F(Renewing, a_challenge_cannot_be_kept_for_later) {
  auth::ScramClient scram({.user = "al", .password = Secret("secret"), .nonce = "c"});
  handshake(client, "SCRAM-SHA-256");
  const TokenAnswer challenge = send_token(client, scram.first());
  wait(kSignInMax + 1s);
  client.send(token_request(scram.prove(as_text(challenge.auth_bytes.view())).value()), 2);
  EXPECT_FALSE(client.next_frame());
}

}  // namespace
}  // namespace weir::broker::testing
