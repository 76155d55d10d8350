// 39 RenewDelegationToken, versions 1-2.
//
//   v1  the owner, the requester or a renewer moves the expiry of a token (KIP-48)
//
// The period is at most `delegation.token.expiry.time.ms`, which is also its default. A token never
// outlives the latest time that it was created with, and an expired one cannot be renewed.
#include <algorithm>

#include "broker/handlers/handlers.h"
#include "broker/handlers/token_requests.h"
#include "broker/serve.h"
#include "wire/renew_delegation_token.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::RenewDelegationTokenRequest;
using Response = wire::RenewDelegationTokenResponse;

rt::Task<Response> handle(Broker& broker, const RequestContext& context, Request request) {
  const Access access(broker, context);
  NewExpiry result{co_await admit_to_tokens(access)};
  if (result.error == KafkaError::none) {
    const std::int64_t most_ms = token_options(broker).renewal_period / 1ms;
    const std::int64_t asked_ms = request.renew_period_ms;
    result = co_await move_expiry(access, request.hmac,
                                  asked_ms > 0 ? std::min(asked_ms, most_ms) : most_ms);
  }
  co_return Response{.error_code = context.code_of(result.error),
                     .expiry_timestamp_ms = result.expires_ms};
}

}  // namespace

rt::Task<Reply> renew_delegation_token(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
