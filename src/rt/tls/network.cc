#include "rt/tls/network.h"

#include "rt/tls/stream.h"

namespace weir::rt::tls {
namespace {

class TlsListener final : public Listener {
 public:
  TlsListener(std::unique_ptr<Listener> inner, const CurrentContext& context)
      : inner_(std::move(inner)), context_(context) {}

  Task<Result<std::unique_ptr<rt::Stream>>> accept(Loop& loop) override {
    auto stream = co_await inner_->accept(loop);
    if (!stream) co_return stream;
    co_return std::make_unique<Stream>(loop, std::move(*stream), context_.get());
  }
  void close() override { inner_->close(); }
  Endpoint local() const override { return inner_->local(); }

 private:
  std::unique_ptr<Listener> inner_;
  const CurrentContext& context_;
};

}  // namespace

Result<std::unique_ptr<Listener>> ClientNetwork::listen(Loop&, const Endpoint&) {
  return fail(ErrorCode::unsupported, "the context of a TLS client cannot serve");
}

Task<Result<std::unique_ptr<rt::Stream>>> ClientNetwork::connect(Loop& loop, Endpoint to,
                                                                 MonoTime deadline) {
  auto inner = co_await inner_.connect(loop, to, deadline);
  if (!inner) co_return inner;
  auto stream = std::make_unique<Stream>(loop, std::move(*inner), context_, to.host);
  const Result<void> done = co_await stream->handshake(deadline);
  if (done) co_return std::move(stream);
  if (done.error().is(ErrorCode::closed))
    co_return fail(
        ErrorCode::unavailable,
        to.text() + " ended the connection in the TLS handshake; does that port have TLS?");
  co_return with_context(done.error(), to.text());
}

std::unique_ptr<Listener> with_tls(std::unique_ptr<Listener> inner, const CurrentContext& context) {
  return std::make_unique<TlsListener>(std::move(inner), context);
}

}  // namespace weir::rt::tls
