#include "peers/tls_guard.h"

#include "peers/limits.h"
#include "rt/tls/stream.h"

namespace weir::peers {
namespace {

/// A Kafka request begins with the high byte of its size, and an HTTP request with its method.
std::string explain_plaintext(std::byte first) {
  if (first == std::byte{0})
    return "a Kafka client called the port for brokers; give it an address of --listen";
  if (first >= std::byte{'A'} && first <= std::byte{'Z'})
    return "an HTTP client called the port for brokers; give it the address of --admin";
  return "something that does not speak TLS called the port for brokers";
}

rt::Task<Result<std::string>> shake_hands(rt::Loop& loop, rt::tls::Stream& stream, Side side) {
  // The link keeps the time, because it allows for stalls of its own loop.
  const Result<void> done = co_await stream.handshake(loop.now() + kIdleMax);
  if (done) co_return stream.peer_key_fingerprint();
  if (const auto first = stream.first_plaintext_byte(); first && side == Side::called)
    co_return fail(ErrorCode::configuration, explain_plaintext(*first));
  co_return std::unexpected(done.error());
}

}  // namespace

Guard::Secured TlsGuard::secure(rt::Loop& loop, std::unique_ptr<rt::Stream> stream, Side side) {
  auto secured = side == Side::called
                     ? std::make_unique<rt::tls::Stream>(loop, std::move(stream), context_)
                     : std::make_unique<rt::tls::Stream>(loop, std::move(stream), context_, "weir");
  rt::Task<Result<std::string>> handshake = shake_hands(loop, *secured, side);
  return {std::move(secured), std::move(handshake)};
}

}  // namespace weir::peers
