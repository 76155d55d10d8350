// FlushQueue: the objects of closed flushes, from their upload to the answers of their batches.
//
// Segments upload side by side, but commands are proposed in the order of the flushes, and name a
// segment only after the store confirmed it. So the batches of a partition keep their order.
//
// A segment may become unusable while it waits: the horizon passes it or, at feature level 1, its
// writer is expired. The fold that causes this also shows that no pending command was applied, so
// its command and all later ones are taken back then, and proposed again after a new upload.
//
// One command must be able to end a transaction. Where entries are too small for all the partitions
// that the fold allows, an object that would take a transaction beyond what fits is not proposed.
// That too is judged anew after each fold, so it holds however many brokers a producer writes to.
//
// Memory that a request to the store may still read is never changed: such batches are copied
// before they are stamped. Used on the engine's loop.
#pragma once

#include <deque>
#include <memory>
#include <set>

#include "engine/produce/flush_uploader.h"
#include "engine/produce/packer.h"
#include "rt/scope.h"

namespace weir::engine {

/// Receives the batches that the fold refused: they may be duplicates, or ahead of their
/// predecessors.
class RefusedBatches {
 public:
  virtual ~RefusedBatches() = default;
  virtual void examine(QueuedBatch batch, api::Refusal refusal) = 0;
};

class FlushQueue {
 public:
  /// `changed` is notified when `advance` has work, or an object has left the queue.
  FlushQueue(FlushParts parts, std::size_t uploads_max, rt::Event& changed);
  void set_refused(RefusedBatches* refused) { refused_ = refused; }

  void add(FlushPlan plan);
  /// Begins the uploads and proposes the commands whose turn it is.
  void advance();
  /// Call this right after each fold, and after a reload.
  void state_changed();
  void stop();
  /// Advances until all objects are answered, or until `give_up`.
  rt::Task<void> drain(MonoTime give_up);

  /// Counts the objects whose batches have no answer yet.
  std::size_t size() const { return objects_.size(); }
  std::size_t bytes() const;
  std::string trouble() const { return uploader_.trouble(); }
  /// Returns what share of the last segment's records was left after compression.
  double stored_share() const { return stored_share_; }
  /// Returns the broker that would upload a flush of this stored size.
  Incarnation uploader_of(std::size_t stored_bytes) const;

 private:
  struct Object;
  bool usable(const Object& object) const;
  std::set<ProducerId> overgrown_by(const Object& object) const;
  void refuse_overgrown(Object& object, const std::set<ProducerId>& producers);
  rt::Task<void> upload(std::shared_ptr<Object> object);
  rt::Task<Result<UploadedSegment>> store(const Object& object, std::size_t stored_bytes);
  void propose(const std::shared_ptr<Object>& object);
  void committed(Object& object, const state::CommandOutcome& outcome);
  void answer_span(PlannedSpan span, const state::ItemOutcome& outcome);
  void fail_all(Object& object, const Error& error);
  void forget_answered();

  FlushParts parts_;
  FlushUploader uploader_;
  Packer packer_;
  std::uint64_t flushes_ = 0;
  double stored_share_ = 1;
  std::size_t uploads_max_;
  std::size_t uploads_ = 0;
  rt::Event& changed_;
  RefusedBatches* refused_ = nullptr;
  /// Each object is shared with its upload, and with the proposer's queue.
  std::deque<std::shared_ptr<Object>> objects_;
  /// The scope was joined for the last time.
  bool drained_ = false;
  rt::Scope scope_;
  Counter& flush_bytes_;
  Counter& spans_;
  Histogram& uploaded_seconds_;
  Histogram& committed_seconds_;
};

}  // namespace weir::engine
