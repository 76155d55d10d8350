// 38 CreateDelegationToken, versions 1-3.
//
//   v1  a token for the client itself, with its renewers and its longest life (KIP-48)
//   v3  a token for another owner, which needs CREATE_TOKENS on that user (KIP-373)
//
// Any client that has shown who it is may create tokens, so their number and size are limited:
// POLICY_VIOLATION if there are too many, and INVALID_REQUEST if the names are too long.
#include <algorithm>
#include <utility>

#include "broker/handlers/handlers.h"
#include "broker/handlers/security_requests.h"
#include "broker/handlers/token_requests.h"
#include "broker/limits.h"
#include "broker/serve.h"
#include "broker/sign_in/limits.h"
#include "broker/sign_in/sign_in.h"
#include "broker/sign_in/users.h"
#include "wire/create_delegation_token.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::CreateDelegationTokenRequest;
using Response = wire::CreateDelegationTokenResponse;
using api::SecurityKind;

struct Holders {
  std::string owner;
  std::string requester;
  std::vector<std::string> renewers;
};

Holders holders_of(const RequestContext& context, const Request& request) {
  Holders holders{.owner = context.connection.principal, .requester = context.connection.principal};
  if (!request.owner_principal_name.value_or("").empty())
    holders.owner = request.owner_principal_type.value_or("") + ":" + *request.owner_principal_name;
  holders.renewers.reserve(request.renewers.size());
  for (const auto& renewer : request.renewers) holders.renewers.push_back(principal_in(renewer));
  return holders;
}

KafkaError check_holders(const Access& access, const Holders& holders) {
  if (holders.owner != holders.requester) {
    const KafkaError denied = access.check(Operation::create_tokens, Resource::user(holders.owner));
    if (denied != KafkaError::none) return denied;
  }
  const auto is_user = [](const std::string& principal) {
    return principal.starts_with(kUserPrefix) && !principal.contains('\0');
  };
  if (!is_user(holders.owner) || !std::ranges::all_of(holders.renewers, is_user))
    return KafkaError::invalid_principal_type;
  const std::size_t bytes = holders.owner.size() + holders.requester.size() +
                            auth::join_renewers(holders.renewers).size();
  return bytes > kTokenNamesBytesMax ? KafkaError::invalid_request : KafkaError::none;
}

/// A user who has just been deleted still has a connection for some seconds.
KafkaError check_state(const api::SecurityApi& security, const ConnectionInfo& client) {
  if (client.proof == IdentityProof::password && !has_user(security, name_of(client.principal)))
    return KafkaError::delegation_token_request_not_allowed;
  const auto is_own = [&](const auto& token) { return token.requester == client.principal; };
  if (security.records(SecurityKind::token).size() >= kTokensMax ||
      find_tokens(security, is_own).size() >= kTokensPerRequesterMax)
    return KafkaError::policy_violation;
  return KafkaError::none;
}

rt::Task<KafkaError> store(Access access, api::SecurityChange::Write write) {
  const api::SecurityApi& security = access.broker().engine().security();
  for (int tries = 1;; ++tries) {
    const KafkaError refused = check_state(security, access.context().connection);
    if (refused != KafkaError::none) co_return refused;
    const api::Outcome outcome = co_await change_security(
        access,
        {.writes = {write},
         .guards = {{SecurityKind::credential, security.version(SecurityKind::credential)}}});
    if (outcome.refusal != api::Refusal::guard_mismatch || tries == kGuardTriesMax)
      co_return problem_of_change(outcome).error;
  }
}

/// Fills the token into `response` only if it has been stored.
rt::Task<KafkaError> create(Access access, const Holders& holders, std::int64_t asked_ms,
                            Response& response) {
  const Broker& broker = access.broker();
  const Result<SignIn::TokenSecrets> secrets =
      co_await broker.sign_in()->new_token(access.context().connection.peer.host);
  if (!secrets) co_return to_kafka(ApiClass::admin, secrets.error().code);
  const TokenOptions& options = token_options(broker);
  const std::int64_t most_ms = options.lifetime_max / 1ms;
  const std::int64_t life_ms = asked_ms > 0 ? std::min(asked_ms, most_ms) : most_ms;
  const std::int64_t now = broker.loop().wall_now().value;
  const std::int64_t expires_ms = now + std::min(life_ms, options.renewal_period / 1ms);
  std::string value =
      auth::token_value({.owner = holders.owner,
                         .requester = holders.requester,
                         .renewers = auth::join_renewers(holders.renewers),
                         .issued_ms = now,
                         .expires_ms = expires_ms,
                         .expires_ms_max = now + life_ms,
                         .hmac_digest = auth::hmac_digest(secrets->hmac),
                         .sha256_credential = auth::credential_value(secrets->credentials.at(0)),
                         .sha512_credential = auth::credential_value(secrets->credentials.at(1))});
  const KafkaError error =
      co_await store(access, {SecurityKind::token, secrets->id, std::move(value)});
  if (error != KafkaError::none) co_return error;
  response.issue_timestamp_ms = now;
  response.expiry_timestamp_ms = expires_ms;
  response.max_timestamp_ms = now + life_ms;
  response.token_id = secrets->id;
  response.hmac = SharedBytes::copy_of(as_bytes(secrets->hmac.reveal()));
  if (holders.owner == holders.requester)
    note_change_by_holder(access, secrets->id, "created");
  else
    access.note_change({.operation = Operation::create_tokens,
                        .resource = Resource::user(holders.owner),
                        .what = "token " + secrets->id + " created"});
  co_return KafkaError::none;
}

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  const Holders holders = holders_of(context, request);
  Response response{.principal_type = type_of(holders.owner),
                    .principal_name = name_of(holders.owner),
                    .issue_timestamp_ms = -1,
                    .expiry_timestamp_ms = -1,
                    .max_timestamp_ms = -1};
  if (context.version >= 3) {
    response.token_requester_principal_type = type_of(holders.requester);
    response.token_requester_principal_name = name_of(holders.requester);
  }
  KafkaError error = co_await admit_to_tokens(access);
  if (error == KafkaError::none) error = check_holders(access, holders);
  if (error == KafkaError::none)
    error = check_state(broker.engine().security(), context.connection);
  if (error == KafkaError::none)
    error = co_await create(access, holders, request.max_lifetime_ms, response);
  response.error_code = context.code_of(error);
  co_return response;
}

}  // namespace

rt::Task<Reply> create_delegation_token(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
