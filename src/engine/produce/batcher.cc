#include "engine/produce/batcher.h"

#include <algorithm>

#include "engine/limits.h"

namespace weir::engine {

Batcher::Batcher(Parts parts, BeatKeeper& beats)
    : parts_(parts),
      options_(parts.options),
      beats_(beats),
      changed_(parts.loop),
      flushes_(parts, std::max(options_.flights_max, kSegmentsPerFlushMax), changed_),
      flushes_inline_(parts.metrics.counter("weir_flushes_total", "Flushes by how they travelled",
                                            "kind=\"inline\"")),
      flushes_segments_(parts.metrics.counter("weir_flushes_total", "Flushes by how they travelled",
                                              "kind=\"segment\"")),
      buffered_seconds_(parts.metrics.histogram("weir_produce_buffered_seconds",
                                                "Time from a flush's first batch to its closing",
                                                1e-6)) {}

void Batcher::add(QueuedBatch batch) {
  if (stopping_) {
    batch.fail({ErrorCode::cancelled, "the broker is stopping"});
    return;
  }
  if (queue_.empty()) first_arrival_ = parts_.loop.now();
  queued_bytes_ += batch.item.batch.size();
  queue_.push_back(std::move(batch));
  changed_.notify_all();
}

std::optional<MonoTime> Batcher::window_end() {
  if (queue_.empty()) return std::nullopt;
  if (stopping_) return first_arrival_;
  MonoTime least = first_arrival_ + options_.flush_interval_min;
  if (flushes_.size() >= options_.flights_max) return std::nullopt;
  if (options_.beat.on) {
    if (!std::exchange(beat_asked_, true)) ask_for_beat();
    return beat_inline_ ? std::optional(first_arrival_) : std::nullopt;
  }
  return flushes_.size() == 0 ? least : first_arrival_ + options_.flush_interval_max;
}

void Batcher::ask_for_beat() {
  const auto stored =
      static_cast<std::size_t>(static_cast<double>(last_bytes_) * flushes_.stored_share());
  beats_.ask({last_bytes_, stored, flushes_.uploader_of(stored)}, [this](bool is_inline) {
    beat_inline_ = is_inline;
    changed_.notify_all();
  });
}

std::size_t Batcher::segment_bytes(std::size_t flush_bytes) const {
  if (!options_.beat.on) return options_.segment_bytes;
  return paid_segment_bytes(flush_bytes, flushes_.stored_share(), options_.segment_bytes);
}

std::size_t Batcher::inline_bytes_max() const {
  bool room = parts_.follower.state().inline_bytes_live() < kInlineBytesLiveMax;
  if (!room || !beat_inline_.value_or(true)) return 0;
  const std::size_t fitting = inline_bytes_in(parts_.proposer.command_bytes_max(), queue_.size());
  const std::size_t most = std::min(options_.inline_bytes, fitting);
  if (!options_.beat.on) return most;
  // A new sequencer needs a second to learn the load, and allows inline records until then. So a
  // broker takes at most twice its share, or a third, which costs one upload to send across zones.
  const std::size_t brokers = std::clamp<std::size_t>(parts_.roster.linked().size(), 2, 6);
  return most * 2 / brokers;
}

rt::Task<void> Batcher::run() {
  while (!(stopping_ && queue_.empty())) {
    flushes_.advance();
    std::optional<MonoTime> end = window_end();
    if (!end) {
      co_await changed_.wait();  // A batch, a beat, the end of a flight, or stop.
      continue;
    }
    if (parts_.loop.now() < *end) {
      co_await changed_.wait_until(*end);
      continue;
    }
    // What the present turn of the loop has already decoded belongs into this flush too.
    co_await rt::yield(parts_.loop);
    flush();
  }
  co_await flushes_.drain(give_up_);
}

void Batcher::stop(MonoTime give_up) {
  stopping_ = true;
  give_up_ = give_up;
  flushes_.stop();
  changed_.notify_all();
}

void Batcher::flush() {
  const MonoTime now = parts_.loop.now();
  std::erase_if(queue_, [now](const QueuedBatch& batch) {
    if (!batch.is_given_up(now)) return false;
    batch.fail_as_given_up();
    return true;
  });
  const std::size_t bytes = std::exchange(queued_bytes_, 0);
  const FlushLimits limits{inline_bytes_max(), segment_bytes(bytes), kSpansPerCommandMax};
  FlushPlan plan = plan_flush(std::exchange(queue_, {}), limits);
  last_bytes_ = bytes;
  beat_asked_ = false;
  beat_inline_.reset();
  buffered_seconds_.observe(static_cast<std::uint64_t>((now - first_arrival_) / 1us));
  (plan.is_inline ? flushes_inline_ : flushes_segments_).add();
  std::size_t spans = 0;
  for (const PlannedObject& object : plan.objects) spans += object.spans.size();
  parts_.decisions.record(now, DecisionKind::flush,
                          {static_cast<std::int64_t>(bytes), static_cast<std::int64_t>(spans),
                           plan.is_inline ? 0 : static_cast<std::int64_t>(plan.objects.size())});
  flushes_.add(std::move(plan));
}

}  // namespace weir::engine
