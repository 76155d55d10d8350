#include "state/producers/resume_points.h"

#include <algorithm>

#include "base/narrow.h"
#include "state/limits.h"

namespace weir::state {
namespace {

std::uint64_t index_hash(std::uint64_t place, ProducerId producer) {
  return place ^ mix(static_cast<std::uint64_t>(producer.value));
}

/// `number` counts all points that were ever added, so the digest proves their order.
Hash128 hash_of(const ResumePoint& point, std::uint64_t number) {
  HashWords words;
  words.add(number).add(point.place).add(point.producer.value);
  words.add(std::int64_t{point.next_sequence}).add(std::int64_t{point.epoch.value});
  return words.add(std::int64_t{point.topic_deleted ? 1 : 0}).finish(UnitKind::resume_points);
}

}  // namespace

Slot ResumePoints::slot_of(std::uint64_t place, ProducerId producer) const {
  return newest_by_pair_.find(index_hash(place, producer), [&](Slot slot) {
    return ring_[slot].place == place && ring_[slot].producer == producer;
  });
}

const ResumePoint* ResumePoints::find(std::uint64_t place, ProducerId producer) const {
  const Slot slot = slot_of(place, producer);
  return slot == kNoSlot ? nullptr : &ring_[slot];
}

Hash128 ResumePoints::hash() const {
  if (!live()) return {};
  return HashWords().add(sum_).add(displaced_id_max_.value).finish(UnitKind::resume_points);
}

void ResumePoints::add(EditKey, const ResumePoint& point) {
  auto hash_at = [&](Slot at) { return index_hash(ring_[at].place, ring_[at].producer); };
  if (const Slot earlier = slot_of(point.place, point.producer); earlier != kNoSlot)
    newest_by_pair_.erase(hash_at(earlier), earlier, hash_at);
  sum_ += hash_of(point, displaced_ + ring_.size());
  Slot slot = oldest_;
  if (ring_.size() < kResumePointsMax) {
    slot = narrow<Slot>(ring_.size());
    ring_.push_back(point);
  } else {
    const ResumePoint& old = ring_[slot];
    if (slot_of(old.place, old.producer) == slot) {
      newest_by_pair_.erase(hash_at(slot), slot, hash_at);
      displaced_id_max_ = std::max(displaced_id_max_, old.producer);
    }
    sum_ -= hash_of(old, displaced_++);
    ring_[slot] = point;
    oldest_ = narrow<Slot>((slot + 1) % kResumePointsMax);
  }
  newest_by_pair_.insert(hash_at(slot), slot, hash_at);
}

}  // namespace weir::state
