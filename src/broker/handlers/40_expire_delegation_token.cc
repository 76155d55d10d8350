// 40 ExpireDelegationToken, versions 1-2.
//
//   v1  the owner, the requester or a renewer says when a token ends (KIP-48)
//
// With a negative period the token is removed, and the connections that signed in with it close.
#include "broker/handlers/handlers.h"
#include "broker/handlers/token_requests.h"
#include "broker/serve.h"
#include "wire/expire_delegation_token.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::ExpireDelegationTokenRequest;
using Response = wire::ExpireDelegationTokenResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  NewExpiry result{co_await admit_to_tokens(access)};
  if (result.error == KafkaError::none)
    result = co_await move_expiry(access, request.hmac, request.expiry_time_period_ms);
  co_return Response{.error_code = context.code_of(result.error),
                     .expiry_timestamp_ms = result.expires_ms};
}

}  // namespace

rt::Task<Reply> expire_delegation_token(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
