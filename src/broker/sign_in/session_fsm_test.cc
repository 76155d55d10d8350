#include "broker/sign_in/session_fsm.h"

#include <gtest/gtest.h>

namespace weir::broker {
namespace {

using Route = SessionFsm::Route;
using Verdict = SessionFsm::Verdict;

class Sessions : public ::testing::Test {
 protected:
  Route route(std::int16_t key, bool served = true) { return fsm.route({key, served}, now).route; }
  Verdict handshake(std::string_view mechanism = "PLAIN") {
    return fsm.handshake({mechanism}, now);
  }
  bool sign_in(std::optional<Duration> lifetime, IdentityProof proof = IdentityProof::password) {
    EXPECT_EQ(handshake(), Verdict::go_on);
    EXPECT_EQ(fsm.token(), Verdict::go_on);
    return fsm.succeed({"User:al", proof, lifetime}, now);
  }

  SessionFsm fsm;
  MonoTime now{};
};

TEST_F(Sessions, only_three_apis_come_before_the_sign_in) {
  for (std::int16_t key = 0; key < 100; ++key)
    EXPECT_EQ(route(key) != Route::close, key == 17 || key == 18 || key == 36) << key;
}

TEST_F(Sessions, api_versions_is_answered_once_in_a_version_that_is_served) {
  EXPECT_EQ(route(18, false), Route::handler);
  EXPECT_EQ(route(18), Route::handler);
  EXPECT_EQ(route(18), Route::close);
}

TEST_F(Sessions, nothing_comes_between_handshake_and_token) {
  handshake();
  EXPECT_EQ(route(18), Route::close);
  EXPECT_EQ(handshake(), Verdict::out_of_turn);
  EXPECT_EQ(route(36), Route::close);
}

TEST_F(Sessions, a_token_needs_a_handshake) {
  EXPECT_EQ(fsm.token(), Verdict::out_of_turn);
  EXPECT_TRUE(fsm.has_failed());
}

TEST_F(Sessions, one_without_an_end_is_not_renewed) {
  sign_in(std::nullopt);
  EXPECT_EQ(handshake(), Verdict::not_now);
  EXPECT_EQ(fsm.token(), Verdict::not_now);
  now += 1000h;
  EXPECT_EQ(route(0), Route::handler);
}

TEST_F(Sessions, the_first_renewal_may_come_at_once_and_the_next_a_second_later) {
  sign_in(1h);
  EXPECT_TRUE(sign_in(1h));
  now += 999ms;
  EXPECT_EQ(handshake(), Verdict::not_now);
  now += 1ms;
  EXPECT_TRUE(sign_in(1h));
}

TEST_F(Sessions, a_renewal_that_is_begun_does_not_prolong_the_session) {
  sign_in(1s);
  now += 1s;
  EXPECT_EQ(route(0), Route::close);
  EXPECT_EQ(handshake(), Verdict::go_on);
  EXPECT_EQ(route(0), Route::close);
}

TEST_F(Sessions, a_renewal_keeps_the_mechanism) {
  sign_in(1h);
  EXPECT_EQ(handshake("SCRAM-SHA-256"), Verdict::go_on);
  EXPECT_EQ(fsm.token(), Verdict::other_mechanism);
}

TEST_F(Sessions, a_renewal_keeps_the_kind_of_proof) {
  sign_in(1h);
  EXPECT_FALSE(sign_in(1h, IdentityProof::delegation_token));
  EXPECT_EQ(route(0), Route::close);
}

}  // namespace
}  // namespace weir::broker
