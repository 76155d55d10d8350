#include "broker/server.h"

#include <algorithm>
#include <utility>

#include "broker/memory_budget.h"
#include "broker/quotas/limits.h"
#include "broker/quotas/throttle.h"

namespace weir::broker {

Result<std::vector<BoundListener>> bind_listeners(rt::Network& network, rt::Loop& loop,
                                                  const std::vector<ListenerOptions>& listeners) {
  std::vector<BoundListener> out;
  for (const ListenerOptions& options : listeners) {
    auto listener = network.listen(loop, options.at);
    if (!listener && listener.error().is(ErrorCode::already_exists))
      return fail(ErrorCode::configuration,
                  "listener " + options.name + ": " + listener.error().message +
                      ", maybe another weir; a second one on this machine needs ports of its own, "
                      "as with --listen localhost:0 --admin localhost:0");
    if (!listener) return with_context(listener.error(), "listener " + options.name);
    out.push_back({options.name, std::move(*listener), options.tls});
  }
  return out;
}

Server::Server(Broker& broker, ServerOptions options, std::vector<rt::Loop*> lanes,
               std::vector<BoundListener> listeners)
    : broker_(broker),
      options_(std::move(options)),
      metrics_(broker.metrics(), broker.table()),
      quota_(options_),
      listeners_(std::move(listeners)),
      accepting_(*lanes.at(0)) {
  ENSURE(broker.table().refuse_api_versions != nullptr);
  for (rt::Loop* loop : lanes)
    lanes_.push_back(std::make_unique<Lane>(*loop, broker_, options_, metrics_));
}

Server::~Server() { ENSURE(!started_ || stopping_); }

void Server::start() {
  started_ = true;
  for (BoundListener& from : listeners_) accepting_.spawn(accept_loop(&from));
  for (std::unique_ptr<Lane>& lane : lanes_) accepting_.spawn(watch_deadlines(lane.get()));
}

rt::Task<void> Server::wait_for_quota() {
  rt::Loop& home = lanes_.front()->shared.loop;
  while (!stopping_) {
    // The limits are not read anew for each connection, because the engine's loop may be busy.
    if (home.now() >= limits_stale_at_) {
      co_await rt::resume_on(broker_.loop());
      quota_.set_limits(with_dynamic_limits(options_, broker_.config_sources()));
      follow_quotas(broker_);
      co_await rt::resume_on(home);
      limits_stale_at_ = home.now() + kAcceptPause;
    }
    if (!quota_.must_wait(home.now())) co_return;
    co_await rt::sleep_for(home, kAcceptPause);
  }
}

rt::Task<void> Server::accept_loop(BoundListener* from) {
  rt::Loop& home = lanes_.front()->shared.loop;
  while (!stopping_) {
    Lane* lane = lanes_[next_lane_++ % lanes_.size()].get();
    auto stream = co_await from->listener->accept(lane->shared.loop);
    co_await rt::resume_on(home);
    if (!stream && stream.error().is(ErrorCode::closed)) co_return;
    if (!stream) {
      broker_.log().warn("accept_failed",
                         {{"listener", from->name}, {"error", describe(stream.error())}});
      co_await rt::sleep_for(home, kAcceptPause);
      continue;
    }
    // Like Kafka, we let an excess client wait, and leave later ones in the kernel's accept queue.
    co_await wait_for_quota();
    if (const Duration delay = charge_connection(broker_, (*stream)->peer().host, home.now());
        delay > 0ms) {
      metrics_.rejected.add();
      if (held_ < kHeldConnectionsMax)
        accepting_.spawn(turn_away(std::move(*stream), lane, delay));
      else
        co_await turn_away(std::move(*stream), lane, 0ms);
      continue;
    }
    const std::string_view refusal = quota_.take((*stream)->peer().host, home.now());
    const bool taken = refusal.empty();
    (taken ? metrics_.accepted : metrics_.rejected).add();
    // The lane may be busy, so we do not wait for it to take an admitted connection; the quota
    // bounds those. Nothing bounds refused connections, so they are closed one at a time.
    rt::Task<void> placed = hand_to_lane(std::move(*stream), from, lane, refusal);
    if (taken)
      accepting_.spawn(std::move(placed));
    else
      co_await std::move(placed);
  }
}

rt::Task<void> Server::turn_away(std::unique_ptr<rt::Stream> stream, Lane* lane, Duration delay) {
  ++held_;
  co_await rt::resume_on(lane->shared.loop);
  co_await rt::sleep_for(lane->shared.loop, delay);
  stream->close();
  stream.reset();
  co_await rt::resume_on(lanes_.front()->shared.loop);
  --held_;
}

rt::Task<void> Server::hand_to_lane(std::unique_ptr<rt::Stream> stream, const BoundListener* from,
                                    Lane* lane, std::string_view refusal) {
  rt::Loop& home = lanes_.front()->shared.loop;
  const std::uint64_t number = next_number_++;
  co_await rt::resume_on(lane->shared.loop);
  if (!refusal.empty()) {
    lane->peer_log.closed(lane->shared.loop.now(), stream->peer(), from->name, refusal);
    stream->close();
    stream.reset();
  } else if (lane->draining) {
    quota_.give_back(stream->peer().host);
    stream->close();
    stream.reset();
  } else {
    lane->scope.spawn(run_connection(lane, std::move(stream), from, number));
  }
  co_await rt::resume_on(home);
}

rt::Task<void> Server::run_connection(Lane* lane, std::unique_ptr<rt::Stream> stream,
                                      const BoundListener* from, std::uint64_t number) {
  rt::Loop& loop = lane->shared.loop;
  const std::string host = stream->peer().host;
  metrics_.connections.add(1);
  rt::tls::Stream* encrypted = nullptr;
  if (from->tls != nullptr) {
    auto made =
        std::make_unique<rt::tls::Stream>(loop, std::move(stream), from->tls->context.get());
    encrypted = made.get();
    stream = std::move(made);
  }
  lane->connections.emplace_back(lane->shared, std::move(stream), from->name, number);
  auto self = std::prev(lane->connections.end());
  lane->changed.notify_all();
  // The connection is listed by now, so a drain can end its handshake.
  if (encrypted != nullptr) self->enter(co_await enter_by_tls(*encrypted, *from->tls, loop.now()));
  co_await self->run();
  lane->connections.erase(self);
  quota_.give_back(host);
  metrics_.connections.add(-1);
  lane->changed.notify_all();
}

rt::Task<void> Server::watch_deadlines(Lane* lane) {
  rt::Loop& loop = lane->shared.loop;
  co_await rt::resume_on(loop);
  while (!lane->draining) {
    if (lane->connections.empty()) {
      co_await lane->changed.wait();
      continue;
    }
    const MonoTime next = loop.now() + kSweepInterval;
    while (!lane->draining && loop.now() < next) co_await lane->changed.wait_until(next);
    // A check may close a connection; it leaves the list later, on the loop.
    for (Connection& connection : lane->connections) connection.enforce_deadlines(loop.now());
  }
  co_await rt::resume_on(lanes_.front()->shared.loop);
}

rt::Task<void> Server::drain(MonoTime deadline) {
  rt::Loop& home = lanes_.front()->shared.loop;
  stopping_ = true;
  for (BoundListener& from : listeners_) from.listener->close();
  for (std::unique_ptr<Lane>& lane : lanes_) {
    co_await rt::resume_on(lane->shared.loop);
    lane->draining = true;
    lane->changed.notify_all();
    for (Connection& connection : lane->connections) connection.drain();
  }
  co_await rt::resume_on(home);
  // After this no connection is added to a lane any more.
  co_await accepting_.join();
  for (std::unique_ptr<Lane>& lane : lanes_) co_await drain_lane(lane.get(), deadline);
  co_await rt::resume_on(home);
}

rt::Task<void> Server::drain_lane(Lane* lane, MonoTime deadline) {
  rt::Loop& loop = lane->shared.loop;
  co_await rt::resume_on(loop);
  const auto has_clients = [lane] {
    return std::ranges::any_of(lane->connections, &Connection::peer_has_sent);
  };
  while (has_clients() && loop.now() < deadline) co_await lane->changed.wait_until(deadline);
  if (has_clients())
    broker_.log().warn("drain_incomplete", {{"connections", lane->connections.size()}});
  for (Connection& connection : lane->connections) connection.close();
  co_await lane->scope.join();
}

}  // namespace weir::broker
