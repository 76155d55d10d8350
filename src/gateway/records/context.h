// Context: what all parts of Records share, and the ways in which they wait.
#pragma once

#include <algorithm>
#include <functional>
#include <optional>

#include "gateway/records/limits.h"
#include "gateway/records/records.h"
#include "nats/jetstream.h"
#include "rt/scope.h"

namespace weir::gateway {

struct Context : Records::Parts {
  Context(Records::Parts parts, RecordsOptions given)
      : Records::Parts(parts), options(given), background(parts.loop) {}

  /// Whether the gateway stops and its time for that is up.
  bool over() const { return stop_at && loop.now() >= *stop_at; }
  /// Returns the deadline of a request that no client waits for.
  MonoTime soon(Duration wait = kRequestMax) const {
    return std::min(loop.now() + wait, stop_at.value_or(MonoTime::max()));
  }
  WallMillis producers_expired_before() const {
    return WallMillis(loop.wall_now().value - options.producer_expiration / 1ms);
  }

  RecordsOptions options;
  std::optional<MonoTime> stop_at;
  rt::Scope background;
};

/// Whether trying again at once cannot help.
inline bool is_lasting(const Error& error) {
  return error.is(ErrorCode::not_found) || error.is(ErrorCode::configuration) ||
         error.is(ErrorCode::out_of_space) || error.is(ErrorCode::too_large) ||
         error.is(ErrorCode::invalid_argument) || error.is(ErrorCode::unsupported) ||
         error.is(ErrorCode::cancelled);
}

/// Clients are told to try again whatever NATS says, since none of it is their fault.
inline Error for_clients(Error error) {
  if (!error.is(ErrorCode::timed_out) && !error.is(ErrorCode::cancelled) &&
      !error.is(ErrorCode::out_of_space))
    error.code = ErrorCode::unavailable;
  return error;
}

/// The pauses between the attempts of one task.
class Backoff {
 public:
  Duration next() { return pause_ = std::clamp<Duration>(2 * pause_, 1ms, 250ms); }

 private:
  Duration pause_{0};
};

namespace detail {

using IndexedWork = std::function<rt::Task<void>(std::size_t)>;

inline rt::Task<void> work_off(std::size_t& next, std::size_t count, const IndexedWork& work) {
  while (next < count) co_await work(next++);
}

}  // namespace detail

/// Runs `work` for each index below `count`, for a limited number of them at once.
inline rt::Task<void> side_by_side(rt::Loop& loop, std::size_t count, detail::IndexedWork work) {
  rt::Scope scope(loop);
  std::size_t next = 0;
  while (next < count && scope.running() < kPartitionsAtOnceMax)
    scope.spawn(detail::work_off(next, count, work));
  co_await scope.join();
}

}  // namespace weir::gateway
