#include "nats/client.h"

#include "nats/client_state.h"
#include "nats/limits.h"
#include "nats/text.h"

namespace weir::nats {
namespace {

std::string draw_inbox(rt::Random& random) {
  const std::uint64_t words[] = {random.next(), random.next()};
  return "_INBOX." + to_hex(std::as_bytes(std::span(words)).first(12));
}

Error stopped_error() { return {ErrorCode::cancelled, "the NATS client has stopped"}; }

Result<void> check(const Outgoing& message) {
  WEIR_TRY(check_subject(message.subject));
  return check_headers(message.headers);
}

Result<Message> only_answer(Pending& pending) {
  if (pending.error) return std::unexpected(std::move(*pending.error));
  return std::move(pending.answers.front());
}

}  // namespace

Client::State::State(const ClientContext& context, ClientOptions options)
    : context_(context),
      options_(std::move(options)),
      inbox_(draw_inbox(context.random)),
      dialer_(context, options_, inbox_),
      outbox_(inbox_),
      changed_(context.loop),
      tasks_(context.loop),
      link_tasks_(context.loop) {
  ENSURE(!options_.servers.empty());
  for (const ServerUrl& url : options_.servers) {
    failure_.message += (targets_.empty() ? "" : ", ") + url.text();
    targets_.push_back({url, url.endpoint.host});
  }
  failure_.message += ": no server has answered yet";
}

void Client::State::submit(Outgoing message, Pending& pending, MonoTime deadline) {
  if (Result<void> valid = check(message); !valid)
    pending.error = std::move(valid.error());
  else if (stopped_)
    pending.error = stopped_error();
  else if (deadline <= now())
    pending.error = {ErrorCode::unavailable, "the time was up before NATS could be asked"};
  else if (outbox_.requests() >= kRequestsMax)
    pending.error = {ErrorCode::unavailable,
                     std::to_string(kRequestsMax) + " requests are waiting for NATS already"};
  else
    outbox_.request(std::move(message), pending);
}

void Client::State::expire(std::span<Pending> requests) {
  for (Pending& pending : requests) {
    if (!pending.outbox) continue;
    Error error{ErrorCode::unavailable, connected() ? "NATS takes data too slowly" : problem()};
    if (pending.sent)
      error = {ErrorCode::timed_out,
               "NATS did not answer in time" +
                   (pending.subject.empty() ? "" : " on " + shown(pending.subject))};
    outbox_.finish(pending, std::move(error));
  }
}

Subscription Client::State::add(Listener listener) {
  const std::uint64_t number = next_listener_++;
  if (connected() && listener.handler) {
    outbox_.command("SUB " + listener.filter + " " + std::to_string(number) + "\r\n");
    start_writing();
  }
  listeners_.emplace(number, std::make_shared<Listener>(std::move(listener)));
  return Subscription{number};
}

std::string Client::State::problem() const {
  if (stopped_) return stopped_error().message;
  return connected() ? denied_subscription_ : "no connection to NATS: " + failure_.message;
}

Client::Client(const ClientContext& context, ClientOptions options)
    : state_(std::make_unique<State>(context, std::move(options))) {}

Client::~Client() = default;

rt::Task<Result<void>> Client::connect(MonoTime deadline) {
  State& state = *state_;
  const std::uint64_t rounds = state.failed_rounds_;
  if (!std::exchange(state.started_, true)) state.tasks_.spawn(state.stay_connected());
  while (!state.stopped_ && !state.connected()) {
    if (state.failed_rounds_ != rounds && !state.failure_.is(ErrorCode::unavailable))
      co_return fail(state.failure_.code, state.problem());
    if (state.now() >= deadline) co_return fail(ErrorCode::unavailable, state.problem());
    co_await state.changed_.wait_until(deadline);
  }
  if (state.stopped_) co_return std::unexpected(stopped_error());
  co_return Result<void>{};
}

rt::Task<void> Client::stop() {
  State& state = *state_;
  state.stopped_ = true;
  state.dialer_.stop();
  state.outbox_.cancel(stopped_error());
  state.break_link("the client has stopped");
  state.changed_.notify_all();
  co_await state.tasks_.join();
  // Those who were woken above look at the client once more.
  co_await rt::yield(state.context_.loop);
}

bool Client::connected() const { return state_->connected(); }
std::string Client::problem() const { return state_->problem(); }
const ServerInfo& Client::server() const { return state_->server_; }
const ClientCounts& Client::counts() const { return state_->counts_; }
rt::Loop& Client::loop() const { return state_->context_.loop; }

Result<void> Client::publish(Outgoing message) {
  State& state = *state_;
  WEIR_TRY(check(message));
  if (state.stopped_) return std::unexpected(stopped_error());
  if (!state.connected()) return fail(ErrorCode::unavailable, state.problem());
  const std::size_t bytes = header_bytes(message.headers) + message.body.size();
  if (bytes > state.server_.max_payload)
    return std::unexpected(too_large_error(bytes, state.server_.max_payload));
  if (state.outbox_.published_bytes() >= state.options_.outgoing_bytes_max)
    return fail(ErrorCode::unavailable, "NATS takes data too slowly, and the buffer is full");
  state.outbox_.publish(std::move(message));
  state.start_writing();
  return {};
}

rt::Task<Result<Message>> Client::request(Outgoing message, MonoTime deadline) {
  Call call{rt::Event(loop())};
  Pending pending;
  pending.call = &call;
  state_->submit(std::move(message), pending, deadline);
  state_->start_writing();
  if (call.open != 0) co_await call.finished.wait_until(deadline);
  if (call.open != 0) state_->expire({&pending, 1});
  co_return only_answer(pending);
}

rt::Task<std::vector<Result<Message>>> Client::request_all(std::vector<Outgoing> messages,
                                                           MonoTime deadline) {
  Call call{rt::Event(loop())};
  std::vector<Pending> requests(messages.size());
  for (std::size_t i = 0; i < messages.size(); ++i) {
    requests[i].call = &call;
    state_->submit(std::move(messages[i]), requests[i], deadline);
  }
  state_->start_writing();
  if (call.open != 0) co_await call.finished.wait_until(deadline);
  if (call.open != 0) state_->expire(requests);
  std::vector<Result<Message>> answers;
  answers.reserve(requests.size());
  for (Pending& pending : requests) answers.push_back(only_answer(pending));
  co_return answers;
}

rt::Task<Result<std::vector<Message>>> Client::request_many(Outgoing message,
                                                            std::size_t answers_max,
                                                            MonoTime deadline) {
  Call call{rt::Event(loop())};
  Pending pending;
  pending.call = &call;
  pending.answers_max = answers_max;
  state_->submit(std::move(message), pending, deadline);
  state_->start_writing();
  if (call.open != 0) co_await call.finished.wait_until(deadline);
  if (call.open != 0) state_->expire({&pending, 1});
  if (pending.error) co_return std::unexpected(std::move(*pending.error));
  co_return std::move(pending.answers);
}

rt::Task<Result<void>> Client::flush(MonoTime deadline) {
  if (state_->stopped_) co_return std::unexpected(stopped_error());
  Call call{rt::Event(loop())};
  Pending pending;
  pending.call = &call;
  state_->outbox_.flush(pending);
  state_->start_writing();
  if (call.open != 0) co_await call.finished.wait_until(deadline);
  if (call.open != 0) state_->expire({&pending, 1});
  if (pending.error) co_return std::unexpected(std::move(*pending.error));
  co_return Result<void>{};
}

Result<Subscription> Client::subscribe(std::string filter, std::function<void(Message)> handler) {
  WEIR_TRY(check_filter(filter));
  return state_->add({.filter = std::move(filter), .handler = std::move(handler)});
}

Subscription Client::on_connect(std::function<void()> hook) {
  return state_->add({.hook = std::move(hook)});
}

void Client::unsubscribe(Subscription subscription) {
  const auto entry = state_->listeners_.extract(std::to_underlying(subscription));
  if (!entry || !entry.mapped()->handler || !connected()) return;
  state_->outbox_.command("UNSUB " + std::to_string(entry.key()) + "\r\n");
  state_->start_writing();
}

}  // namespace weir::nats
