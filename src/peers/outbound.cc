#include "peers/outbound.h"

#include <algorithm>
#include <utility>

#include "peers/hello.h"
#include "peers/patience.h"
#include "rt/scope.h"

namespace weir::peers {
namespace {

std::string reason_in(const Frame& frame) {
  return std::string(as_text(frame.body.view()).substr(0, kReasonBytesMax));
}

Result<SharedBytes> outcome_of(Frame frame) {
  if (frame.skipped()) return fail(ErrorCode::unavailable, "there is no room for the answer");
  if (frame.header.role == Role::full)
    return fail(ErrorCode::unavailable, "the other broker has no room for the message");
  if (frame.header.role == Role::refusal) return fail(ErrorCode::precondition, reason_in(frame));
  return std::move(frame.body);
}

}  // namespace

Outbound::Outbound(const LinkParts& parts, Incarnation to, Address address)
    : parts_(parts),
      from_(parts.directory->self()),
      to_(to),
      address_(std::move(address)),
      outbox_(parts.loop),
      changed_(parts.loop),
      used_at_(parts.loop.now()) {}

// --- messages ---

Result<std::shared_ptr<Outbound::Call>> Outbound::call(Kind kind, BytesChain message) {
  if (trouble_) return fail(ErrorCode::unavailable, *trouble_);
  std::size_t& under_way = calls_of_kind_.at(number_of(kind));
  if (under_way >= kCallsPerKindMax)
    return fail(ErrorCode::unavailable, "too many calls of this kind are under way");
  ++under_way;
  do ++last_call_;
  while (last_call_ == 0 || calls_.contains(last_call_));
  enqueue({.call = last_call_, .kind = kind}, std::move(message));
  return calls_[last_call_] = std::make_shared<Call>(parts_.loop, kind);
}

bool Outbound::tell(Kind kind, BytesChain message) {
  if (trouble_ || outbox_.tell_bytes() >= kTellsWaitingBytesMax) return false;
  enqueue({.kind = kind}, std::move(message));
  return true;
}

bool Outbound::keep() {
  if (!open_ || trouble_) return false;
  // The other side closes a link on which nothing arrives for long.
  if (parts_.loop.now() - used_at_ >= kIdleMax / 2) enqueue({.kind = kAlive}, {});
  return true;
}

void Outbound::enqueue(Header header, BytesChain message) {
  if (!waits()) changed_.notify_all();
  unconfirmed_ = true;
  used_at_ = parts_.loop.now();
  outbox_.add(header, std::move(message));
}

Result<void> Outbound::end_call(Frame frame) {
  const auto found = calls_.find(frame.header.call);
  // `stop` forgets the calls, and their answers may still come.
  if (stopped_) return {};
  if (frame.header.role == Role::message || found == calls_.end() ||
      found->second->kind != frame.header.kind)
    return fail(ErrorCode::corrupt, "it sent a frame that answers no call");
  Call& call = *found->second;
  --calls_of_kind_.at(number_of(call.kind));
  call.outcome = outcome_of(std::move(frame));
  call.ended.notify_all();
  calls_.erase(found);
  return {};
}

void Outbound::fail_calls(const Error& error) {
  for (const auto& [number, call] : std::exchange(calls_, {})) {
    call->outcome = std::unexpected(error);
    call->ended.notify_all();
  }
  calls_of_kind_ = {};
}

// --- the life of a link ---

rt::Task<void> Outbound::run() {
  while (is_wanted()) {
    co_await hold_link();
    const MonoTime retry = parts_.loop.now() + pause_;
    while (trouble_ && is_wanted() && parts_.loop.now() < retry)
      co_await changed_.wait_until(std::min(retry, parts_.loop.now() + kDirectoryCheck));
  }
  stopped_ = true;
  fail_calls({ErrorCode::unavailable, "one of the two brokers has left the cluster"});
  set_trouble(std::nullopt);
}

void Outbound::stop() {
  const bool past = is_past();
  stopped_ = true;
  fail_calls(past ? Error{ErrorCode::unavailable, "this broker has registered anew"}
                  : Error{ErrorCode::cancelled, "this broker stops"});
  changed_.notify_all();
}

rt::Task<void> Outbound::hold_link() {
  Channel channel(parts_, outbox_);
  rt::Scope scope(parts_.loop);
  scope.spawn(watch(channel));
  Result<void> ended = co_await open(channel);
  if (ended && !channel.closed()) {
    if (pause_ > 0s) parts_.logger.info("peer_link_restored", {{"address", address_.at.text()}});
    pause_ = 0s;
    open_ = true;
    used_at_ = parts_.loop.now();
    set_trouble(std::nullopt);
    parts_.report.links_out().add(1);
    scope.spawn(channel.write_all());
    ended = co_await read_answers(channel);
    parts_.report.links_out().add(-1);
    open_ = false;
  }
  if (!ended) give_up(channel, ended.error().message);
  co_await scope.join();
}

rt::Task<Result<void>> Outbound::open(Channel& channel) {
  rt::Loop& loop = parts_.loop;
  constexpr Duration kWait = kOpeningTicksMax * kTick;
  const MonoTime deadline = loop.now() + kWait;
  auto stream = co_await parts_.network.connect(loop, address_.at, deadline);
  if (!stream && !channel.closed() && loop.now() >= deadline + kStall)
    stream = co_await parts_.network.connect(loop, address_.at, loop.now() + kWait);
  if (!stream) co_return std::unexpected(stream.error());
  const Result<std::string> key = co_await channel.secure(std::move(*stream), Side::caller);
  if (!key) co_return std::unexpected(key.error());
  if (*key != address_.key)
    co_return fail(ErrorCode::configuration, "another process answers at its address");
  const Hello hello{.cluster_tag = parts_.directory->cluster_tag(), .from = from_, .to = to_};
  WEIR_CO_TRY(co_await channel.write_hello(Role::message, encode_hello(hello)));
  const Result<Frame> answer = co_await channel.read_hello();
  if (!answer) co_return std::unexpected(answer.error());
  if (answer->header.role == Role::refusal)
    co_return fail(ErrorCode::precondition, "it refused the link: " + reason_in(*answer));
  if (answer->header.role != Role::answer || !is_welcome(answer->body.view()))
    co_return fail(ErrorCode::corrupt, "its answer to the hello is malformed");
  channel.trust(address_);
  co_return Result<void>{};
}

rt::Task<Result<void>> Outbound::read_answers(Channel& channel) {
  for (;;) {
    Result<std::optional<Frame>> frame = co_await channel.read_some();
    if (!frame) co_return std::unexpected(frame.error());
    heard_ = true;
    unconfirmed_ = false;
    if (*frame && (*frame)->header.kind != kAlive) WEIR_CO_TRY(end_call(std::move(**frame)));
  }
}

/// Waits for one tick and returns how late it came. Ends early if the link opens or is to end.
rt::Task<Duration> Outbound::tick(Channel& channel) {
  const MonoTime due = parts_.loop.now() + kTick;
  const bool was_open = open_;
  while (parts_.loop.now() < due && open_ == was_open && !stopped_ && !channel.closed())
    co_await changed_.wait_until(due);
  co_return parts_.loop.now() - due;
}

/// Keeps all time limits of one connection, and ends only when that is closed.
rt::Task<void> Outbound::watch(Channel& channel) {
  rt::Loop& loop = parts_.loop;
  for (Patience patience(kOpeningTicksMax); !open_ && !stopped_ && !channel.closed();) {
    const Duration late = co_await tick(channel);
    if (!open_ && patience.runs_out(late)) give_up(channel, "no link came about in time");
  }
  for (Patience patience(kSilentTicksMax); !channel.closed() && is_wanted();) {
    heard_ = false;
    if (!waits()) {
      if (loop.now() - used_at_ >= kIdleMax) break;
      co_await changed_.wait_until(loop.now() + kDirectoryCheck);
      continue;
    }
    const Duration late = co_await tick(channel);
    if (heard_) {
      patience = Patience(kSilentTicksMax);
    } else if (patience.runs_out(late)) {
      give_up(channel, "it is silent");
    }
    if (!channel.closed() && waits()) channel.send_alive();
  }
  if (channel.closed()) co_return;
  stopped_ = true;
  co_await channel.drain(loop.now() + kLastWords);
  channel.close();
}

void Outbound::give_up(Channel& channel, const std::string& why) {
  if (channel.closed()) return;
  channel.close();
  changed_.notify_all();
  outbox_.clear();
  unconfirmed_ = false;
  fail_calls({ErrorCode::unavailable, why});
  if (!is_wanted()) return;
  // A broker that stops or dies is no cause for a warning, and is soon out of the directory.
  if (pause_ == 0s) {
    parts_.logger.info("peer_link_lost", {{"address", address_.at.text()}, {"reason", why}});
  } else {
    parts_.report.stays_unreachable(address_.at, why);
  }
  pause_ = std::clamp(2 * pause_, kRetryPauseMin, kRetryPauseMax);
  set_trouble("the broker at " + address_.at.text() + " is not reachable: " + why);
}

void Outbound::set_trouble(std::optional<std::string> why) {
  parts_.report.unreachable().add(int{why.has_value()} - int{trouble_.has_value()});
  trouble_ = std::move(why);
  changed_.notify_all();
}

}  // namespace weir::peers
