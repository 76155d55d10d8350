// 36 SaslAuthenticate, versions 0-2.
//
//   v0  one token of the mechanism, and its answer
//   v1  the last answer has the lifetime of the session (KIP-368)
//
// On a listener with SASL, the connection's session serves this API (../sign_in/session.h). This
// handler serves the other listeners: the answer is ILLEGAL_SASL_STATE, and the connection stays.
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/sasl_authenticate.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::SaslAuthenticateRequest;
using Response = wire::SaslAuthenticateResponse;

rt::Task<Response> handle(Broker&, const RequestContext& context, Request) {
  co_return Response{.error_code = context.code_of(KafkaError::illegal_sasl_state),
                     .error_message = "This listener has no SASL."};
}

}  // namespace

rt::Task<Reply> sasl_authenticate(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
