#include "client/sasl_client.h"

#include <utility>

#include "auth/plain.h"

namespace weir::client {
namespace {

constexpr std::string_view kFailure = "cannot sign in: ";

}  // namespace

SaslClient::SaslClient(const Credentials& credentials, std::string nonce,
                       auth::SaltedPassword& salted) {
  if (!credentials.scram) {
    first_ = Secret(auth::plain_message({credentials.user, credentials.password}));
    return;
  }
  scram_.emplace(auth::ScramClient::Options{.mechanism = *credentials.scram,
                                            .user = credentials.user,
                                            .password = credentials.password,
                                            .nonce = std::move(nonce),
                                            .is_token = credentials.is_token,
                                            .salted = &salted});
  first_ = Secret(scram_->first());
}

Result<std::optional<std::string>> SaslClient::next(std::string_view answer) {
  if (!scram_) return std::nullopt;
  if (!std::exchange(has_proved_, true)) return scram_->prove(answer);
  WEIR_TRY(scram_->verify(answer));
  return std::nullopt;
}

Error sign_in_failure(std::string_view reason) {
  return {ErrorCode::configuration, std::string(kFailure).append(reason)};
}

bool is_sign_in_failure(const Error& error) {
  return error.is(ErrorCode::configuration) && error.message.contains(kFailure);
}

}  // namespace weir::client
