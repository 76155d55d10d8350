#include "broker/sign_in/exchange.h"

#include <utility>

#include "auth/oauth_bearer.h"
#include "broker/sign_in/limits.h"
#include "broker/sign_in/users.h"

namespace weir::broker {

/// The steps of the mechanisms begin on the lane, and may end on either loop.
rt::Task<Result<Exchange::Step>> Exchange::step(std::string_view token) {
  Result<Step> result;
  if (mechanism_.name == kPlain)
    result = co_await plain(token);
  else if (mechanism_.name == kOAuthBearer)
    result = co_await oauth_bearer(token);
  else if (!scram_)
    result = co_await scram_first(token);
  else
    result = co_await scram_final(token);
  if (!result && result.error().is(ErrorCode::invalid_argument) && attempt_) {
    co_await rt::resume_on(engine_loop_);
    result = std::unexpected(co_await sign_in_.confirm(result.error(), *attempt_));
  }
  co_await rt::resume_on(*connection_.lane);
  co_return result;
}

std::string Exchange::explain(const Error& refusal) const {
  if (!attempt_) return "Authentication failed: " + refusal.message;
  // These are Kafka's sentences, which people search for and some tools match.
  if (mechanism_.name == kPlain) return "Authentication failed: Invalid username or password";
  return "Authentication failed during authentication due to invalid credentials with SASL "
         "mechanism " +
         mechanism_.name;
}

rt::Task<Result<Exchange::Step>> Exchange::plain(std::string_view token) {
  Result<auth::Login> login = auth::parse_plain(token);
  if (!login) co_return std::unexpected(login.error());
  user_ = login->user;
  co_await rt::resume_on(engine_loop_);
  const Result<SignIn::Attempt> attempt = co_await sign_in_.begin_attempt();
  if (!attempt) co_return std::unexpected(attempt.error());
  attempt_ = *attempt;
  Result<Identity> identity =
      co_await sign_in_.check_login(std::move(*login), connection_.peer.host);
  if (!identity) co_return std::unexpected(identity.error());
  co_return Step{.identity = std::move(*identity)};
}

/// A refusal comes at once. The RFC first sends a challenge, which some clients take for a yes.
rt::Task<Result<Exchange::Step>> Exchange::oauth_bearer(std::string_view token) {
  const Result<auth::BearerMessage> message = auth::parse_bearer_message(token);
  if (!message) co_return std::unexpected(message.error());
  co_await rt::resume_on(engine_loop_);
  const Result<auth::Bearer> bearer =
      co_await sign_in_.bearers(connection_.listener).check(message->token, connection_.peer.host);
  if (!bearer) co_return std::unexpected(bearer.error());
  user_ = bearer->user;
  if (!message->acts_as.empty() && message->acts_as != user_)
    co_return fail(ErrorCode::invalid_argument, "the authorization id is not the token's user");
  co_return Step{.identity = Identity{.principal = principal_of(user_),
                                      .proof = IdentityProof::oauth,
                                      .expires = bearer->expires}};
}

rt::Task<Result<Exchange::Step>> Exchange::scram_first(std::string_view token) {
  Result<auth::ScramServer> server = auth::ScramServer::begin(token);
  if (!server) co_return std::unexpected(server.error());
  scram_ = std::move(*server);
  user_ = scram_->user();
  co_await rt::resume_on(engine_loop_);
  const Result<SignIn::Attempt> attempt = co_await sign_in_.begin_attempt();
  if (!attempt) co_return std::unexpected(attempt.error());
  attempt_ = *attempt;
  const auth::CredentialName name{user_, *auth::scram_mechanism_of(mechanism_.name)};
  Account account = scram_->names_token()
                        ? sign_in_.accounts().of_token(name, engine_loop_.wall_now())
                        : sign_in_.accounts().of_user(name);
  const std::string nonce = sign_in_.new_nonce();
  co_await rt::resume_on(*connection_.lane);
  claimed_ = std::move(account.identity);
  co_return Step{.answer = scram_->challenge(std::move(account.credential), nonce)};
}

rt::Task<Result<Exchange::Step>> Exchange::scram_final(std::string_view token) {
  // A challenge that could be kept would outlast a change of the password.
  if (connection_.lane->now() - attempt_->began > kSignInMax)
    co_return fail(ErrorCode::timed_out, "the client took too long to answer the challenge");
  Result<std::string> answer = scram_->finish(token);
  if (!claimed_ || claimed_->is_withdrawn())
    co_return fail(ErrorCode::invalid_argument,
                   scram_->names_token() ? "unknown or expired delegation token"
                                         : "unknown user, or no password for this mechanism");
  if (!answer) co_return std::unexpected(answer.error());
  co_return Step{.answer = std::move(*answer), .identity = std::move(claimed_)};
}

}  // namespace weir::broker
