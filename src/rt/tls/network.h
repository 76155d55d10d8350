// TLS for code that knows only rt::Network or rt::Listener.
// Tests: stream_test.cc.
#pragma once

#include <memory>
#include <utility>

#include "rt/stream.h"
#include "rt/tls/context.h"

namespace weir::rt::tls {

/// A network whose `connect` also does the handshake of a client. It cannot listen.
class ClientNetwork final : public Network {
 public:
  /// `inner` outlives this object.
  ClientNetwork(Network& inner, Context context) : inner_(inner), context_(std::move(context)) {}

  Result<std::unique_ptr<Listener>> listen(Loop& loop, const Endpoint& at) override;
  Task<Result<std::unique_ptr<rt::Stream>>> connect(Loop& loop, Endpoint to,
                                                    MonoTime deadline) override;

 private:
  Network& inner_;
  Context context_;
};

/// Returns a listener whose streams do the handshake of a server when they are first read. The
/// caller limits the time of that read. `context` outlives the listener.
std::unique_ptr<Listener> with_tls(std::unique_ptr<Listener> inner, const CurrentContext& context);

}  // namespace weir::rt::tls
