// The part of Connection that signs in with SASL (KIP-152), and again before the session ends
// (KIP-368).
#include <algorithm>

#include "client/connection.h"
#include "client/kafka_error.h"

namespace weir::client {
namespace {

std::string new_nonce(rt::Random& random) {
  const std::uint64_t first = random.next();
  return std::to_string(first) + "-" + std::to_string(random.next());
}

std::string listed(const std::vector<std::string>& mechanisms) {
  std::string text;
  for (const std::string& each : mechanisms) text.append(text.empty() ? "" : ", ").append(each);
  return text;
}

Result<void> judge(const wire::SaslHandshakeResponse& answer, std::string_view mechanism) {
  if (answer.error_code == 0) return {};
  if (is(answer.error_code, KafkaError::unsupported_sasl_mechanism))
    return std::unexpected(sign_in_failure("the listener has no " + std::string(mechanism) +
                                           ", only " + listed(answer.mechanisms)));
  if (is(answer.error_code, KafkaError::illegal_sasl_state))
    return std::unexpected(sign_in_failure("the listener expects no sign-in"));
  return std::unexpected(to_error(answer.error_code));
}

Result<void> judge(const wire::SaslAuthenticateResponse& answer) {
  if (answer.error_code == 0) return {};
  const Error error = to_error(answer.error_code, answer.error_message);
  if (traits_of(answer.error_code).retriable) return std::unexpected(error);
  return std::unexpected(sign_in_failure(error.message));
}

}  // namespace

rt::Task<Result<std::optional<MonoTime>>> Connection::sign_in(const Caller& caller,
                                                              MonoTime deadline) {
  const Credentials& credentials = *caller.credentials;
  const CallOptions options{.deadline = deadline, .signs_in = true};
  const auto offer = co_await call(
      wire::SaslHandshakeRequest{.mechanism = std::string(credentials.mechanism())}, options);
  if (!offer) co_return std::unexpected(offer.error());
  WEIR_CO_TRY(judge(*offer, credentials.mechanism()));
  SaslClient sasl(credentials, new_nonce(caller.random), caller.salted);
  for (std::string message = sasl.first();;) {
    const MonoTime sent = loop_.now();
    const auto answer = co_await call(
        wire::SaslAuthenticateRequest{.auth_bytes = SharedBytes::copy_of(as_bytes(message))},
        options);
    if (!answer) co_return std::unexpected(answer.error());
    WEIR_CO_TRY(judge(*answer));
    Result<std::optional<std::string>> next = sasl.next(as_text(answer->auth_bytes.view()));
    if (!next) co_return std::unexpected(sign_in_failure(next.error().message));
    if (next->has_value()) {
      message = std::move(**next);
      continue;
    }
    if (answer->session_lifetime_ms <= 0) co_return std::nullopt;
    const Duration lifetime = std::min(answer->session_lifetime_ms, kSessionMax / 1ms) * 1ms;
    co_return std::max(sent + lifetime / 100 * kRenewalPercent, loop_.now() + kRenewalPauseMin);
  }
}

rt::Task<void> Connection::renew_session(Caller caller, MonoTime due) {
  while (!failure_ && !co_await ended_.wait_until(due)) {
    renewing_ = true;
    const auto next = co_await sign_in(caller, loop_.now() + kRenewalTimeout);
    if (!next) shut(next.error());
    renewing_ = false;
    changed_.notify_all();
    if (!next || !next->has_value()) break;
    due = **next;
  }
}

rt::Task<Result<void>> Connection::check_needs_no_sign_in(MonoTime deadline) {
  // No mechanism has an empty name. A listener without SASL says so and stays open.
  const auto offer = co_await call(wire::SaslHandshakeRequest(), {.deadline = deadline});
  if (offer && is(offer->error_code, KafkaError::unsupported_sasl_mechanism))
    co_return std::unexpected(sign_in_failure("no user is given, and the listener asks for " +
                                              listed(offer->mechanisms)));
  co_return Result<void>();
}

}  // namespace weir::client
