#include "engine/sequencer/beat.h"

#include <algorithm>
#include <cmath>
#include <utility>

namespace weir::engine {

namespace {

/// The load is averaged over this time.
constexpr double kLoadSeconds = 2.0;
/// One write per beat at 1 MB/s would make a beat last this long.
constexpr double kSecondsAtOneMegabyte = 0.36;
constexpr double kInlineReturnsAt = 0.85;
/// Flushes and entries get this share of a budget; the rest is for merges, snapshots and
/// truncation. The budget grows with the load, so that a busy broker does not hold seconds of it.
constexpr double kShareOfBudget = 0.8;
constexpr double kRequestsPerByte = 0.5 / 1e6;

double seconds(Duration length) { return std::chrono::duration<double>(length).count(); }

Duration within(double wanted, Duration least, Duration most) {
  const double bounded = std::clamp(wanted, seconds(least), seconds(std::max(least, most)));
  return std::chrono::round<Duration>(std::chrono::duration<double>(bounded));
}

}  // namespace

Duration beat_length(const Options& options, const BeatLoad& load, bool is_inline) {
  const BeatOptions& beat = options.beat;
  const auto writes = static_cast<double>(is_inline ? 1 : load.uploaders + 1);
  const bool fast = is_inline && beat.inline_length;
  const Duration least = fast ? *beat.inline_length : options.flush_interval_min;
  if (beat.requests_per_second > 0) {
    const double allowed =
        beat.requests_per_second * kShareOfBudget / static_cast<double>(load.rivals + 1) +
        load.raw_bytes_per_second * kRequestsPerByte;
    return within(writes / allowed, least, kBudgetBeatMax);
  }
  if (fast) return least;
  const double bytes = is_inline ? load.raw_bytes_per_second : load.stored_bytes_per_second;
  const Duration most = load.rivals > 0 ? options.flush_interval_max
                                        : std::min(options.flush_interval_max, kSharedBeatMax);
  return within(kSecondsAtOneMegabyte * std::sqrt(writes * 1e6 / std::max(bytes, 1.0)), least,
                most);
}

bool travels_inline(const Options& options, const BeatLoad& load, bool did_so_far) {
  // Rivals are taken to have as much load as we have.
  const double bytes = load.raw_bytes_per_second * static_cast<double>(load.rivals + 1) *
                       seconds(beat_length(options, load, true));
  return bytes < static_cast<double>(options.inline_bytes) * (did_so_far ? 1 : kInlineReturnsAt);
}

Beat::Beat(const Options& options) : options_(options), length_(beat_length(options, {}, true)) {}

void Beat::age(MonoTime now) {
  const double left = std::exp(-seconds(now - std::exchange(aged_, now)) / kLoadSeconds);
  load_.raw_bytes_per_second *= left;
  load_.stored_bytes_per_second *= left;
}

void Beat::ask(Incarnation broker, const Flushed& flushed, MonoTime now) {
  age(now);
  // These bytes come a beat ahead of being looked at, and would have aged by then.
  const double beat = std::max(seconds(length_), 1e-3);
  const double weight = std::expm1(beat / kLoadSeconds) / beat;
  load_.raw_bytes_per_second += static_cast<double>(flushed.raw_bytes) * weight;
  load_.stored_bytes_per_second += static_cast<double>(flushed.stored_bytes) * weight;
  askers_.insert(broker);
  uploaders_.insert(flushed.uploader);
}

void Beat::strike(MonoTime now, std::size_t rivals) {
  age(now);
  load_.uploaders = std::exchange(uploaders_, {}).size();
  load_.rivals = rivals;
  inline_ = travels_inline(options_, load_, inline_);
  length_ = beat_length(options_, load_, inline_);
  takers_ = std::exchange(askers_, {});
  last_ = now;
  ++count_;
}

}  // namespace weir::engine
