#include "broker/handlers/token_requests.h"

#include <algorithm>
#include <utility>

#include "broker/access/audit_log.h"
#include "broker/handlers/security_requests.h"
#include "broker/limits.h"
#include "broker/sign_in/sign_in.h"

namespace weir::broker::handlers {

rt::Task<KafkaError> admit_to_tokens(Access access) {
  // A token that could make or renew tokens would never end.
  const IdentityProof proof = access.context().connection.proof;
  if (proof == IdentityProof::none || proof == IdentityProof::delegation_token)
    co_return KafkaError::delegation_token_request_not_allowed;
  const SignIn* sign_in = access.broker().sign_in();
  if (sign_in == nullptr || !sign_in->token_options())
    co_return KafkaError::delegation_token_auth_disabled;
  const Result<void> proved = co_await access.barrier();
  co_return proved ? KafkaError::none : to_kafka(ApiClass::admin, proved.error().code);
}

const TokenOptions& token_options(const Broker& broker) {
  return broker.sign_in()->token_options().value();
}

void note_change_by_holder(const Access& access, std::string_view id, const char* what) {
  if (AuditLog* audit = access.broker().audit())
    audit->changed(access.context(), Resource::delegation_token(id), what,
                   [] { return "holds the token"; });
}

std::string type_of(std::string_view principal) {
  return std::string(principal.substr(0, principal.find(':')));
}

std::string name_of(std::string_view principal) {
  return std::string(principal.substr(principal.find(':') + 1));
}

rt::Task<NewExpiry> move_expiry(Access access, SharedBytes hmac, std::int64_t period_ms) {
  const api::SecurityApi& security = access.broker().engine().security();
  const std::string digest = auth::hmac_digest(Secret(std::string(as_text(hmac.view()))));
  const bool removes = period_ms < 0;
  for (int tries = 1;; ++tries) {
    const auto found =
        find_tokens(security, [&](const auto& token) { return token.hmac_digest == digest; });
    if (found.empty()) co_return NewExpiry{KafkaError::delegation_token_not_found};
    auth::DelegationToken token = found.front();
    if (!token.is_held_by(access.context().connection.principal))
      co_return NewExpiry{KafkaError::delegation_token_owner_mismatch};
    const std::int64_t now = access.broker().loop().wall_now().value;
    if (!removes && token.expires_ms < now)
      co_return NewExpiry{KafkaError::delegation_token_expired};
    token.expires_ms = removes ? now : now + std::min(period_ms, token.expires_ms_max - now);

    const std::string id(token.id);
    api::SecurityChange change = change_of_tokens(security);
    change.writes = {{api::SecurityKind::token, id, std::nullopt}};
    if (!removes) change.writes.front().value = auth::token_value(token);
    const api::Outcome outcome = co_await change_security(access, std::move(change));
    if (outcome.refusal == api::Refusal::guard_mismatch && tries < kGuardTriesMax) continue;
    if (!outcome.ok()) co_return NewExpiry{problem_of_change(outcome).error};
    note_change_by_holder(access, id, removes ? "removed" : "expiry moved");
    co_return NewExpiry{.expires_ms = token.expires_ms};
  }
}

}  // namespace weir::broker::handlers
