// 17 SaslHandshake, versions 0-1.
//
//   v0  the tokens follow as frames without a header
//   v1  the tokens follow in SaslAuthenticate
//
// On a listener with SASL, the connection's session serves this API (../sign_in/session.h). This
// handler serves the other listeners: the answer is ILLEGAL_SASL_STATE, and the connection stays.
#include "broker/handlers/handlers.h"
#include "broker/serve.h"
#include "wire/sasl_handshake.h"

namespace weir::broker::handlers {
namespace {

using Request = wire::SaslHandshakeRequest;
using Response = wire::SaslHandshakeResponse;

rt::Task<Response> handle(Broker&, const RequestContext& context, Request) {
  co_return Response{.error_code = context.code_of(KafkaError::illegal_sasl_state)};
}

}  // namespace

rt::Task<Reply> sasl_handshake(Broker& broker, RequestContext& context, SharedBytes body) {
  return serve<Request, Response, handle>(broker, context, std::move(body));
}

}  // namespace weir::broker::handlers
