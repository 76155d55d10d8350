// HeldBatches: what becomes of idempotent batches that the fold refused.
//
// A refused run is looked at batch by batch: duplicates are answered with their original offset,
// what would be accepted now is offered again, and a batch ahead of its sequence waits for its
// predecessor, which may still be on its way at another broker (clients send new batches to a new
// leader while older ones are in flight); so does one of a producer that is not known, unless it
// begins at sequence 0. Only after that, and after a barrier, is the batch refused, or offered as
// one that resumes (state/producers/admission.h).
//
// A client whose earlier batch has failed repeats it only when it has this answer, so the wait is
// short. It lasts as long as the request allows where the predecessor is probably under way: this
// broker has offered it again, or leaders have just moved.
//
// A client that is told "out of order" for the batch after its last acknowledged one gives up, or
// begins a new epoch. So a batch fails in a way that asks for a repeat, and is not refused, if its
// predecessor is still being committed here, or if the broker stops and cannot let it wait.
#pragma once

#include <unordered_map>
#include <vector>

#include "api/partition_hash.h"
#include "engine/log/follower.h"
#include "engine/produce/batcher.h"
#include "rt/scope.h"

namespace weir::engine {

class HeldBatches final : public RefusedBatches {
 public:
  HeldBatches(rt::Loop& loop, Follower& follower, Batcher& batcher, Metrics& metrics);

  void examine(QueuedBatch batch, api::Refusal refusal) override;
  /// Checks again the batches that wait on these partitions.
  void on_changed(const std::vector<api::PartitionRef>& changed);
  void on_all_changed();
  /// Gives up on what has waited too long, until stopped.
  rt::Task<void> run();
  void stop();

 private:
  struct Ahead {
    QueuedBatch batch;
    MonoTime give_up;
    /// `give_up` may be put off until this time.
    MonoTime latest;
  };
  /// A batch that was offered again. The call is shared as in QueuedBatch.
  struct Offered {
    ProducerId producer;
    std::shared_ptr<ProduceCall> call;
    std::size_t index = 0;
    bool is_answered() const { return call->open == 0 || call->outcomes[index].settled; }
  };
  /// Answers, refuses or offers the batch again. Returns false if it still has to wait.
  bool try_release(QueuedBatch& batch);
  void wait(QueuedBatch batch);
  void offer_again(QueuedBatch batch);
  /// Tells whether a batch of the same producer and partition was offered again and is under way.
  bool follows_offered(const QueuedBatch& batch) const;
  void forget_answered();
  void watch_leaders();
  void release_ready(std::vector<Ahead>& waiting);
  void refuse_after_barrier(QueuedBatch batch);
  rt::Task<void> refuse(QueuedBatch batch);

  rt::Loop& loop_;
  Follower& follower_;
  Batcher& batcher_;
  std::unordered_map<api::PartitionRef, std::vector<Ahead>, api::PartitionHash> ahead_;
  std::unordered_map<api::PartitionRef, std::vector<Offered>, api::PartitionHash> offered_;
  std::size_t waiting_ = 0;
  bool stopping_ = false;
  LeaderEpoch placement_epoch_;
  /// Until then clients may have batches under way at a former leader.
  MonoTime leaders_settled_{};
  rt::Event changed_;
  rt::Scope scope_;
  Counter& waited_;
};

}  // namespace weir::engine
