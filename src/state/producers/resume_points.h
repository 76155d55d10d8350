// ResumePoints: where forgotten producers left off.
//
// A client does not learn that it was forgotten, by expiry or with a deleted topic, and goes on
// with its next sequence. To take any sequence from it would let in duplicates and batches that
// overtook others. So the next sequence is kept, in a fifth of the memory of a remembered pair.
// The points are one unit, a ring in which the newest displaces the oldest.
//
// Tests: admission_test.cc.
#pragma once

#include <cstdint>
#include <vector>

#include "base/hash.h"
#include "base/ids.h"
#include "state/slot_index.h"
#include "state/unit.h"

namespace weir::state {

struct ResumePoint {
  /// Hash of the topic's name and the partition's index: clients count sequences by name.
  std::uint64_t place = 0;
  ProducerId producer;
  std::int32_t next_sequence = 0;
  ProducerEpoch epoch;
  bool topic_deleted = false;
};

class ResumePoints {
 public:
  /// Finds the newest point of a producer in a partition, or returns null.
  const ResumePoint* find(std::uint64_t place, ProducerId producer) const;
  std::size_t count() const { return ring_.size(); }
  /// Returns a point by age; the oldest has index 0.
  const ResumePoint& at(std::size_t i) const { return ring_[(oldest_ + i) % ring_.size()]; }
  std::uint64_t displaced() const { return displaced_; }
  /// No producer with a greater id has lost a point; -1 if none has.
  ProducerId displaced_id_max() const { return displaced_id_max_; }

  bool live() const { return !ring_.empty(); }
  Hash128 hash() const;
  void add(EditKey, const ResumePoint& point);
  /// Restores the counters from a snapshot. Call it before the points are added.
  void restore(EditKey, std::uint64_t displaced, ProducerId id_max) {
    displaced_ = displaced;
    displaced_id_max_ = id_max;
  }

 private:
  Slot slot_of(std::uint64_t place, ProducerId producer) const;

  std::vector<ResumePoint> ring_;
  Slot oldest_ = 0;
  SlotIndex newest_by_pair_;
  std::uint64_t displaced_ = 0;
  ProducerId displaced_id_max_{-1};
  Hash128 sum_;
};

}  // namespace weir::state
