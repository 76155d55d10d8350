#include "peers/channel.h"

#include <tuple>
#include <vector>

namespace weir::peers {
namespace {

std::unexpected<Error> ended() { return fail(ErrorCode::closed, "the connection was closed"); }

void count(const std::array<Counter*, kKinds>& counters, Kind kind, std::size_t body_bytes) {
  if (number_of(kind) < kKinds) counters.at(number_of(kind))->add(kHeaderBytes + body_bytes);
}

}  // namespace

rt::Task<Result<std::string>> Channel::secure(std::unique_ptr<rt::Stream> stream, Side side) {
  Guard::Secured secured = parts_.guard.secure(parts_.loop, std::move(stream), side);
  stream_ = std::move(secured.stream);
  if (closed_) stream_->close();
  co_return co_await std::move(secured.handshake);
}

rt::Task<Result<void>> Channel::write_hello(Role role, SharedBytes body) {
  return write({{.header = {.kind = kHello, .role = role}, .body = std::move(body)}});
}

rt::Task<Result<Frame>> Channel::read_hello() {
  for (;;) {
    Result<std::optional<Frame>> frame = co_await read_some();
    if (!frame) co_return std::unexpected(frame.error());
    if (!*frame) continue;
    if ((*frame)->header.kind == kHello) co_return std::move(**frame);
    co_return fail(ErrorCode::corrupt, "it did not begin with a hello");
  }
}

void Channel::trust(const Address& address) {
  reader_.trust();
  traffic_ = &parts_.report.traffic(address.other_zone);
}

rt::Task<Result<void>> Channel::write(std::deque<Outbox::Item> items) {
  BytesChain bytes;
  for (const Outbox::Item& item : items) {
    bytes.append(encode_frame(item.header, item.body));
    count(traffic_->sent, item.header.kind, item.body.size());
  }
  const std::vector<Bytes> views = bytes.views();
  co_return co_await stream_->write(views);
}

rt::Task<void> Channel::write_all() {
  while (!closed_) {
    if (outbox_.size() == 0) {
      // Without a deadline: `close` ends it.
      co_await outbox_.changed().wait();
      continue;
    }
    writing_ = true;
    // The reader finds a broken connection too, once it has read what came before the break.
    std::ignore = co_await write(outbox_.take());
    writing_ = false;
    outbox_.changed().notify_all();
  }
}

rt::Task<Result<std::optional<Frame>>> Channel::read_some() {
  const Result<std::size_t> got = co_await stream_->read_some(reader_.room());
  if (closed_) co_return ended();
  if (!got && !got.error().is(ErrorCode::closed)) co_return std::unexpected(got.error());
  if (!got || *got == 0)
    co_return reader_.within_frame()
        ? fail(ErrorCode::corrupt, "the connection ended in the middle of a frame")
        : ended();
  Result<std::optional<Frame>> frame = reader_.advance(*got);
  if (frame && *frame) count(traffic_->received, (*frame)->header.kind, (*frame)->body_bytes);
  co_return frame;
}

void Channel::send_alive() {
  if (!has_output()) outbox_.add({.kind = kAlive});
}

rt::Task<void> Channel::drain(MonoTime deadline) {
  while (!closed_ && has_output() && parts_.loop.now() < deadline)
    co_await outbox_.changed().wait_until(deadline);
}

void Channel::close() {
  closed_ = true;
  if (stream_) stream_->close();
  outbox_.changed().notify_all();
}

}  // namespace weir::peers
