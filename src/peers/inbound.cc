#include "peers/inbound.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include "peers/hello.h"

namespace weir::peers {
namespace {

SharedBytes reason(std::string_view text) {
  return SharedBytes::copy_of(as_bytes(text.substr(0, kReasonBytesMax)));
}

}  // namespace

Inbound::Inbound(const LinkParts& parts, Admission& admission, const Handlers& handlers)
    : parts_(parts),
      admission_(admission),
      handlers_(handlers),
      outbox_(parts.loop),
      channel_(parts, outbox_),
      changed_(parts.loop),
      scope_(parts.loop),
      heard_at_(parts.loop.now()) {}

rt::Task<void> Inbound::run(std::unique_ptr<rt::Stream> stream, std::function<void()> admitted) {
  remote_ = stream->peer();
  scope_.spawn(watch());
  Result<void> ended = co_await greet(std::move(stream));
  if (ended) {
    admitted();
    parts_.report.links_in().add(1);
    scope_.spawn(channel_.write_all());
    ended = co_await read_messages();
    parts_.report.links_in().add(-1);
  }
  if (!closed() && !ended.error().is(ErrorCode::closed))
    parts_.report.rejected(remote_, ended.error().message);
  close();
  outbox_.clear();
  co_await scope_.join();
}

void Inbound::stop() {
  stopped_ = true;
  changed_.notify_all();
}

void Inbound::close() {
  channel_.close();
  changed_.notify_all();
}

rt::Task<Result<void>> Inbound::greet(std::unique_ptr<rt::Stream> stream) {
  const Result<std::string> key = co_await channel_.secure(std::move(stream), Side::called);
  if (!key) co_return std::unexpected(key.error());
  const Result<Frame> frame = co_await channel_.read_hello();
  if (!frame) co_return std::unexpected(frame.error());
  const Result<Hello> hello = decode_hello(frame->body.view());
  Result<Address> address;
  if (hello) address = co_await admission_.judge(*hello, *key, channel_);
  if (!hello || !address) {
    const Error& why = hello ? address.error() : hello.error();
    std::ignore = co_await channel_.write_hello(Role::refusal, reason(why.message));
    co_return std::unexpected(why);
  }
  WEIR_CO_TRY(co_await channel_.write_hello(Role::answer, encode_welcome()));
  channel_.trust(*address);
  caller_ = hello->from;
  called_ = hello->to;
  co_return Result<void>{};
}

/// Ends only with an error.
rt::Task<Result<void>> Inbound::read_messages() {
  for (;;) {
    Result<std::optional<Frame>> frame = co_await channel_.read_some();
    if (!frame) co_return std::unexpected(frame.error());
    heard_at_ = parts_.loop.now();
    if (!owing_since_) owing_since_ = heard_at_;
    const bool asked = *frame && (*frame)->header.kind == kAlive;
    // The caller cannot ask while it sends a large frame, or its question is behind many others.
    if (asked || heard_at_ - *owing_since_ >= kTick) {
      channel_.send_alive();
      owing_since_.reset();
    }
    if (*frame && !asked) WEIR_CO_TRY(take(std::move(**frame)));
  }
}

Result<void> Inbound::take(Frame frame) {
  const Header header = frame.header;
  if (header.role != Role::message || header.kind == kHello)
    return fail(ErrorCode::corrupt, "it sent a frame that a caller may not send");
  if (outbox_.size() >= kAnswersWaitingMax)
    return fail(ErrorCode::corrupt, "it does not read its answers");
  if (!is_current()) return fail(ErrorCode::closed, "one of the brokers has left the cluster");
  const std::size_t kind = number_of(header.kind);
  if (kind >= kKinds || !handlers_.at(kind)) {
    answer(header, Role::refusal, reason("the broker serves no messages of this kind"));
  } else if (stopped_ || frame.skipped() ||
             (header.call == 0 ? tells_ : calls_).at(kind) >= kCallsPerKindMax) {
    parts_.report.count_dropped();
    answer(header, Role::full);
  } else {
    scope_.spawn(handle(header, std::move(frame.body)));
  }
  return {};
}

rt::Task<void> Inbound::handle(Header header, SharedBytes message) {
  const std::size_t kind = number_of(header.kind);
  std::size_t& running = (header.call == 0 ? tells_ : calls_).at(kind);
  ++running;
  Result<BytesChain> outcome = co_await handlers_.at(kind)(*caller_, std::move(message));
  --running;
  if (!outcome) {
    answer(header, Role::refusal, reason(outcome.error().message));
  } else if (outcome->size() > kMessageBytesMax) {
    answer(header, Role::refusal, reason("the answer is too large"));
  } else {
    answer(header, Role::answer, std::move(*outcome));
  }
  if (stopped_) changed_.notify_all();
}

void Inbound::answer(Header to, Role role, BytesChain body) {
  if (to.call == 0 || closed()) return;
  outbox_.add({.call = to.call, .kind = to.kind, .role = role}, std::move(body));
  owing_since_.reset();
}

bool Inbound::is_current() const {
  return called_ == parts_.directory->self() && parts_.directory->address_of(*caller_);
}

rt::Task<void> Inbound::watch() {
  rt::Loop& loop = parts_.loop;
  // Checks are counted and not time, so that a stall of our own loop is only one of them.
  for (auto checks = kStrangerWait / kDirectoryCheck; !closed() && !stopped_; --checks) {
    if (!caller_ && checks <= 0) {
      parts_.report.rejected(remote_, "it did not say in time which broker it is");
      break;
    }
    if (caller_ && (!is_current() || loop.now() - heard_at_ >= 2 * kIdleMax)) break;
    co_await changed_.wait_until(loop.now() + kDirectoryCheck);
  }
  const MonoTime deadline = loop.now() + kLastWords;
  stopped_ = true;
  while (!closed() && loop.now() < deadline && std::ranges::max(calls_) > 0)
    co_await changed_.wait_until(deadline);
  co_await channel_.drain(deadline);
  close();
}

}  // namespace weir::peers
