// Batcher: gathers batches of all partitions into flushes.
//
// A flush closes when its window ends (docs/design.md, "Produce"), or at the next beat where
// requests cost money. Small flushes travel inside the log entry; larger ones
// become segments. flush_queue.h takes them from there.
//
// Tested in engine/cluster_engine_test.cc and engine/request_cost_test.cc.
#pragma once

#include <vector>

#include "engine/produce/flush_queue.h"
#include "engine/sequencer/beat_keeper.h"

namespace weir::engine {

class Batcher {
 public:
  using Parts = FlushParts;
  Batcher(Parts parts, BeatKeeper& beats);
  void set_refused(RefusedBatches* refused) { flushes_.set_refused(refused); }
  /// Call this right after each fold, and after a reload.
  void state_changed() { flushes_.state_changed(); }

  /// Queues a batch; its call is told when it is committed, refused or failed.
  void add(QueuedBatch batch);
  rt::Task<void> run();
  /// Ends windows at once and refuses new batches; `run` returns when all are answered, or at
  /// `give_up`.
  void stop(MonoTime give_up);
  std::size_t queued() const { return queue_.size(); }
  /// Counts the bytes of all batches that are not committed yet.
  std::size_t bytes() const { return queued_bytes_ + flushes_.bytes(); }
  /// Says why the store has taken no segments lately. The text is empty if all is well.
  std::string trouble() const { return flushes_.trouble(); }

 private:
  std::optional<MonoTime> window_end();
  void ask_for_beat();
  std::size_t segment_bytes(std::size_t flush_bytes) const;
  std::size_t inline_bytes_max() const;
  void flush();

  Parts parts_;
  const Options& options_;
  BeatKeeper& beats_;
  bool beat_asked_ = false;
  /// The beat has come, and says whether records may travel inline.
  std::optional<bool> beat_inline_;
  /// The last flush had this many bytes.
  std::size_t last_bytes_ = 0;
  std::vector<QueuedBatch> queue_;
  std::size_t queued_bytes_ = 0;
  MonoTime first_arrival_{};
  bool stopping_ = false;
  MonoTime give_up_{};
  rt::Event changed_;
  FlushQueue flushes_;
  Counter& flushes_inline_;
  Counter& flushes_segments_;
  Histogram& buffered_seconds_;
};

}  // namespace weir::engine
