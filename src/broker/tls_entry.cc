#include "broker/tls_entry.h"

namespace weir::broker {
namespace {

constexpr Duration kHandshakeMax = 10s;

}  // namespace

rt::Task<Result<std::optional<std::string>>> enter_by_tls(rt::tls::Stream& stream,
                                                          const ListenerTls& tls, MonoTime now) {
  WEIR_CO_TRY(co_await stream.handshake(now + kHandshakeMax));
  const std::optional<std::string> subject = stream.peer_subject();
  if (!subject || !tls.principals) co_return std::nullopt;
  const std::optional<std::string> user = tls.principals->user_of(*subject);
  if (!user)
    co_return fail(ErrorCode::configuration,
                   "ssl.principal.mapping.rules gives no name for the subject '" + *subject + "'");
  co_return "User:" + *user;
}

}  // namespace weir::broker
