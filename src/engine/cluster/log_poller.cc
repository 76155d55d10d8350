#include "engine/cluster/log_poller.h"

#include <algorithm>
#include <string>
#include <tuple>

#include "api/peer_endpoint.h"

namespace weir::engine {

namespace {
constexpr Duration kRetryPause = 2s;
/// A look that finds so many entries in a row goes on with large reads. One by one, a broker that
/// was paused would barely gain on a busy cluster.
constexpr int kFarBehindEntries = 16;
/// A client that asked so recently may ask again.
constexpr Duration kAtWork = 30s;
/// A user or a right that was taken away is gone on every broker within about this time.
constexpr Duration kSecurityPause = 4s;

bool has_security(const state::State& state) {
  using enum api::SecurityKind;
  return state.security_version(rights) + state.security_version(credential) +
             state.security_version(quota) + state.security_version(token) >
         0;
}
}  // namespace

/// A damaged entry can be passed while a peer lives that folded it before it was damaged: that
/// peer's next snapshot lies behind it.
rt::Task<Result<void>> LogPoller::catch_up(MonoTime deadline) {
  // An earlier call may have met a replica that was left behind.
  if (parts_.follower.vanished()) co_await parts_.follower.check_tail();
  WEIR_CO_TRY(co_await parts_.snapshotter.load_newest());
  Result<void> replayed = co_await parts_.follower.replay();
  // Snapshots are removed and the log is truncated while we read: a newer one is there then.
  while (!replayed && parts_.follower.truncated() && !stopping_ && parts_.loop.now() < deadline) {
    auto reloaded = co_await reload();
    if (!reloaded && parts_.loop.now() + kRetryPause >= deadline)
      co_return std::unexpected(reloaded.error());
    if (!reloaded) {
      parts_.logger.warn("reload_failed", {{"error", describe(reloaded.error())}});
      co_await rt::sleep_for(parts_.loop, kRetryPause);
    }
    replayed = co_await parts_.follower.replay();
  }
  while (!replayed && replayed.error().is(ErrorCode::corrupt) && !stopping_ &&
         parts_.loop.now() + kRetryPause < deadline) {
    parts_.logger.warn("waiting_for_a_snapshot_behind_damage",
                       {{"error", describe(replayed.error())},
                        {"advice",
                         "another broker of this cluster may write one within a minute; without "
                         "one, restore the damaged part of the log from a copy"}});
    co_await rt::sleep_for(parts_.loop, kRetryPause);
    auto loaded = co_await parts_.snapshotter.load_newest();
    if (!loaded) co_return std::unexpected(loaded.error());
    if (*loaded) replayed = co_await parts_.follower.replay();
  }
  if (!replayed && replayed.error().is(ErrorCode::corrupt))
    co_return fail(ErrorCode::corrupt,
                   replayed.error().message +
                       "; no snapshot lies behind the damage: restore this part of the log from a "
                       "backup of the store");
  // A snapshot says what the log held; a log that lacks it must not be written on.
  if (replayed) co_await parts_.follower.check_tail();
  if (replayed && !parts_.follower.halted().empty())
    co_return fail(ErrorCode::configuration, parts_.follower.halted());
  if (replayed && parts_.follower.vanished())
    co_return fail(
        parts_.log.absence_is_proof() ? ErrorCode::configuration : ErrorCode::unavailable,
        parts_.follower.trouble());
  co_return replayed;
}

/// Requests that wait go on with the newer state, and commands whose fate the snapshot hides are
/// told so. No newer snapshot is needed if the log turns out to be readable after all.
rt::Task<Result<void>> LogPoller::reload() {
  auto loaded = co_await parts_.snapshotter.load_newest();
  if (!loaded) co_return std::unexpected(loaded.error());
  if (!*loaded) {
    auto found = co_await parts_.follower.read_next();
    if (found) co_return Result<void>{};
    auto floor = co_await parts_.log.read_floor();
    co_return fail(
        floor && *floor > parts_.follower.next() ? ErrorCode::corrupt : ErrorCode::unavailable,
        "no snapshot from position " + std::to_string(parts_.follower.next().value) +
            " on is there, and the log cannot be read on either (" + describe(found.error()) +
            "); see weir verify");
  }
  parts_.decisions.record(parts_.loop.now(), DecisionKind::fold,
                          {static_cast<std::int64_t>(parts_.follower.next().value), -1, 0});
  parts_.after_reload();
  parts_.follower.progress().notify_all();
  co_return Result<void>{};
}

bool LogPoller::clients_at_work() const {
  return asked_at_ > MonoTime{} && parts_.loop.now() - asked_at_ < kAtWork;
}

/// The pause is never so long that a new broker could expire us before we have noticed it.
Duration LogPoller::pause() const {
  bool parked = parts_.requests_parked();
  Duration pace = parked ? std::max(busy_pause_, options_.poll_busy) : options_.poll_quiet;
  if (!parked && !clients_at_work()) pace = options_.poll_idle.value_or(pace);
  if (parts_.membership.alone())
    pace =
        parked || parts_.membership.has_witness() ? options_.poll_alone : options_.poll_alone * 2;
  if (has_security(parts_.follower.state())) pace = std::min(pace, kSecurityPause);
  // A broker with peers reads the log anyway when it vouches.
  return std::min(pace, options_.session_timeout / (parts_.membership.alone() ? 3 : 2));
}

Duration LogPoller::unlooked_max() const {
  if (parts_.membership.alone() || !std::ranges::any_of(options_.endpoints, api::is_peer))
    return options_.tail_check;
  const Duration most = std::min(options_.tail_check, options_.session_timeout / 2);
  return has_security(parts_.follower.state()) ? std::min(kSecurityPause, most) : most;
}

/// Where each look costs money, looks that find nothing make the next ones rarer.
void LogPoller::adapt_pause(bool found) {
  if (!options_.beat.on) return;
  busy_pause_ = found
                    ? options_.poll_busy
                    : std::min(std::max(busy_pause_, options_.poll_busy) * 2, options_.poll_quiet);
}

rt::Task<void> LogPoller::run() {
  MonoTime looked = parts_.loop.now();
  MonoTime tail_checked = looked;
  while (!stopping_) {
    MonoTime now = parts_.loop.now();
    // Where looks cost money, any other read, write or push of an entry counts as one.
    MonoTime due =
        (options_.beat.on ? std::max(looked, parts_.follower.last_read()) : looked) + pause();
    // But a push may be late, and says nothing about the store.
    if (options_.beat.on) due = std::min(due, looked + unlooked_max());
    if (parts_.follower.read_failed()) due = std::min(due, looked + options_.poll_quiet);
    if (parts_.follower.truncated()) due = looked + options_.poll_quiet;
    if (now < due) {
      // Wait in pieces, because a fetch that is parked meanwhile shortens the pause.
      co_await wake_.wait_until(std::min(due, now + options_.poll_quiet));
      continue;
    }
    looked = now;
    if (!parts_.follower.halted().empty()) continue;
    if (parts_.follower.vanished()) co_await parts_.follower.check_tail();
    if (parts_.follower.truncated()) {
      auto reloaded = co_await reload();
      if (!reloaded) parts_.logger.error("reload_failed", {{"error", describe(reloaded.error())}});
      continue;
    }
    auto found = co_await parts_.follower.read_next();
    adapt_pause(found && *found);
    for (int read = 1; found && *found && !stopping_; ++read) {
      if (read % kFarBehindEntries == 0) std::ignore = co_await parts_.follower.replay();
      found = co_await parts_.follower.read_next();
    }
    if (!found) parts_.logger.warn("log_read_failed", {{"error", describe(found.error())}});
    if (parts_.loop.now() - tail_checked >= options_.tail_check) {
      tail_checked = parts_.loop.now();
      co_await parts_.follower.check_tail();
    }
  }
}

void LogPoller::stop() {
  stopping_ = true;
  wake();
}

}  // namespace weir::engine
