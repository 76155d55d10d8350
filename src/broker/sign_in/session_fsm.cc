#include "broker/sign_in/session_fsm.h"

#include "base/ensure.h"
#include "broker/sign_in/limits.h"

namespace weir::broker {
namespace {

constexpr std::int16_t kHandshakeKey = 17;
constexpr std::int16_t kApiVersionsKey = 18;
constexpr std::int16_t kAuthenticateKey = 36;

}  // namespace

SessionFsm::Routing SessionFsm::route(Request request, MonoTime now) {
  if (stage_ == Stage::failed) return {Route::close, "request after a failed sign-in"};
  if (request.api_key == kHandshakeKey) return {Route::session};
  if (stage_ == Stage::signed_in && ends_ && now >= *ends_)
    return {Route::close, "the session has ended, and the client did not sign in again"};
  if (request.api_key == kAuthenticateKey) return {Route::session};
  if (stage_ == Stage::signed_in) return {Route::handler};
  if (stage_ != Stage::opening) return {Route::close, "request in the middle of a sign-in"};
  if (request.api_key != kApiVersionsKey || knows_versions_)
    return {Route::close, "request before sign-in; the client must be set up for SASL"};
  knows_versions_ = request.version_is_served;
  return {Route::handler};
}

SessionFsm::Verdict SessionFsm::handshake(Handshake handshake, MonoTime now) {
  if (stage_ != Stage::opening && stage_ != Stage::signed_in) return fail_as(Verdict::out_of_turn);
  if (stage_ == Stage::signed_in &&
      (!ends_ || handshake.raw || (last_renewal_ && now - *last_renewal_ < kRenewalGapMin)))
    return Verdict::not_now;
  if (!handshake.is_offered) return fail_as(Verdict::not_offered);
  if (stage_ == Stage::opening) {
    stage_ = Stage::exchanging;
    mechanism_ = handshake.mechanism;
    raw_ = handshake.raw;
  } else {
    stage_ = Stage::renewing;
    last_renewal_ = now;
    // Only the answer to the token has room for a sentence, so that is where this fails.
    changes_mechanism_ = handshake.mechanism != mechanism_;
  }
  return Verdict::go_on;
}

SessionFsm::Verdict SessionFsm::token() {
  if (stage_ == Stage::signed_in) return Verdict::not_now;
  if (stage_ != Stage::exchanging && stage_ != Stage::renewing)
    return fail_as(Verdict::out_of_turn);
  return changes_mechanism_ ? fail_as(Verdict::other_mechanism) : Verdict::go_on;
}

bool SessionFsm::succeed(Success success, MonoTime now) {
  ENSURE(stage_ == Stage::exchanging || stage_ == Stage::renewing);
  ENSURE(success.proof != IdentityProof::none);
  if (has_signed_in() && (success.principal != principal_ || success.proof != proof_)) {
    fail();
    return false;
  }
  stage_ = Stage::signed_in;
  principal_ = success.principal;
  proof_ = success.proof;
  ends_.reset();
  if (success.lifetime) ends_ = now + *success.lifetime;
  return true;
}

SessionFsm::Verdict SessionFsm::fail_as(Verdict verdict) {
  fail();
  return verdict;
}

}  // namespace weir::broker
