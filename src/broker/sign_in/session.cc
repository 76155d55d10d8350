#include "broker/sign_in/session.h"

#include <algorithm>
#include <utility>

#include "broker/access/audit_log.h"
#include "broker/limits.h"
#include "broker/serve.h"
#include "broker/sign_in/exchange.h"
#include "broker/sign_in/limits.h"
#include "wire/sasl_authenticate.h"
#include "wire/sasl_handshake.h"

namespace weir::broker {
namespace {

using Verdict = SessionFsm::Verdict;

Reply raw_reply(std::string_view token) {
  serial::Writer writer;
  serial::Writer::Placeholder frame = writer.begin_frame();
  writer.raw(as_bytes(token));
  return end_response(writer, std::move(frame));
}

}  // namespace

std::unique_ptr<Session> Session::open(Broker& broker, ConnectionInfo& connection) {
  const SignIn* sign_in = broker.sign_in();
  const SaslListener* listener = sign_in ? sign_in->listener(connection.listener) : nullptr;
  return listener ? std::make_unique<Session>(broker, connection, *listener) : nullptr;
}

Session::Session(Broker& broker, ConnectionInfo& connection, const SaslListener& listener)
    : broker_(broker), connection_(connection), listener_(listener) {}

Session::~Session() = default;

rt::Task<Reply> Session::serve(RequestContext& context, SharedBytes body) {
  if (fsm_.expects_raw_token()) {
    // A raw answer has no room for an error.
    const std::optional<TokenAnswer> answer = co_await take_token(std::move(body));
    co_return fsm_.has_failed() ? Reply::silent() : raw_reply(answer->token);
  }
  serial::Reader reader(std::move(body), kSignInFrameBytesMax);
  if (context.api_key == wire::SaslHandshakeRequest::kApiKey) {
    wire::SaslHandshakeRequest request;
    if (decode(request, reader, context.version)) co_return handshake(context, request.mechanism);
  } else if (wire::SaslAuthenticateRequest request; decode(request, reader, context.version)) {
    const std::optional<TokenAnswer> answer = co_await take_token(request.auth_bytes);
    if (!answer) co_return Reply::silent();
    co_return encode_reply(
        wire::SaslAuthenticateResponse{.error_code = context.code_of(answer->error),
                                       .error_message = answer->message,
                                       .auth_bytes = SharedBytes::copy_of(as_bytes(answer->token)),
                                       .session_lifetime_ms = answer->lifetime.value_or(0ms) / 1ms},
        context);
  }
  fail("undecodable request: " + reader.error().message);
  co_return Reply::silent();
}

Reply Session::handshake(const RequestContext& context, const std::string& mechanism) {
  const OfferedMechanism* offered = listener_.find(mechanism);
  mechanism_ = mechanism.substr(0, kClientTextBytesMax);
  const Verdict verdict = fsm_.handshake(
      {.mechanism = mechanism, .is_offered = offered != nullptr, .raw = context.version == 0},
      connection_.lane->now());
  KafkaError error = KafkaError::illegal_sasl_state;
  if (verdict == Verdict::go_on) {
    exchange_ = std::make_unique<Exchange>(broker_, connection_, *offered);
    error = KafkaError::none;
  } else if (verdict == Verdict::not_offered) {
    fail("the listener does not offer this mechanism");
    error = KafkaError::unsupported_sasl_mechanism;
  } else if (verdict == Verdict::out_of_turn) {
    fail("a second handshake in the middle of a sign-in");
  }
  wire::SaslHandshakeResponse response{.error_code = context.code_of(error)};
  response.mechanisms.reserve(listener_.mechanisms.size());
  for (const OfferedMechanism& each : listener_.mechanisms)
    response.mechanisms.push_back(each.name);
  return encode_reply(response, context);
}

rt::Task<std::optional<Session::TokenAnswer>> Session::take_token(SharedBytes token) {
  const Verdict verdict = fsm_.token();
  if (verdict == Verdict::not_now)
    co_return TokenAnswer{KafkaError::illegal_sasl_state, "The client is signed in already."};
  if (verdict == Verdict::other_mechanism)
    co_return refuse(KafkaError::sasl_authentication_failed,
                     "a connection cannot change its mechanism");
  if (verdict != Verdict::go_on)
    co_return refuse(KafkaError::illegal_sasl_state, "a token came before the handshake");
  Result<Exchange::Step> step = co_await exchange_->step(as_text(token.view()));
  if (step && step->identity) co_return admit(std::move(*step->identity), std::move(step->answer));
  if (step) co_return TokenAnswer{.token = std::move(step->answer)};
  fail(step.error().message);
  if (!step.error().is(ErrorCode::invalid_argument)) co_return std::nullopt;
  co_return TokenAnswer{KafkaError::sasl_authentication_failed, exchange_->explain(step.error())};
}

Session::TokenAnswer Session::admit(Identity identity, std::string last_token) {
  const bool is_first = !fsm_.has_signed_in();
  const std::optional<Duration> lifetime = lifetime_of(identity);
  if (!fsm_.succeed({identity.principal, identity.proof, lifetime}, connection_.lane->now()))
    return refuse(KafkaError::sasl_authentication_failed,
                  "a connection cannot change its principal");
  if (is_first) {
    connection_.principal = identity.principal;
    connection_.proof = identity.proof;
  }
  identity_ = std::move(identity);
  exchange_.reset();
  broker_.sign_in()->count_success();
  return {.token = std::move(last_token), .lifetime = lifetime};
}

std::optional<Duration> Session::lifetime_of(const Identity& identity) const {
  const std::optional<Duration> limit = exchange_->mechanism().lifetime_max;
  if (!identity.expires) return limit;
  // To a client, a lifetime of zero means that there is no limit.
  const std::int64_t left_ms = identity.expires->value - connection_.lane->wall_now().value;
  return std::clamp<std::int64_t>(left_ms, 1, limit.value_or(kLifetimeMax) / 1ms) * 1ms;
}

Session::TokenAnswer Session::refuse(KafkaError error, const std::string& why) {
  fail(why);
  return {error, "Authentication failed: " + why};
}

void Session::fail(std::string_view reason) {
  fsm_.fail();
  AuditLog* audit = broker_.audit();
  if (audit == nullptr) return;
  audit->sign_in_failed(connection_.lane->now(),
                        {.peer = connection_.peer,
                         .listener = connection_.listener,
                         .mechanism = mechanism_,
                         .user = exchange_ ? exchange_->user() : std::string_view(),
                         .reason = reason});
}

}  // namespace weir::broker
