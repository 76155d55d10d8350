#include "state/transactions/pending_offsets.h"

#include <iterator>

namespace weir::state {

Hash128 hash_of(const PendingOffset& offset) {
  HashWords words;
  words.add(offset.producer.value).add(offset.group_hash).add(offset.at.topic);
  words.add(std::int64_t{offset.at.partition.value}).add(offset.turn).add(offset.values.offset);
  words.add(std::int64_t{offset.values.leader_epoch}).add(offset.values.commit_ms);
  words.add(offset.values.committed_at.value).add(std::string_view(offset.values.metadata));
  return words.finish(UnitKind::pending_offset);
}

const PendingOffset* PendingOffsets::find(ProducerId producer, Slot group, Slot partition) const {
  const auto found = by_producer_.find({producer, group, partition});
  return found == by_producer_.end() ? nullptr : &rows_[found->second];
}

bool PendingOffsets::has(Slot group) const {
  const auto found = by_group_.lower_bound({group, 0, 0});
  return found != by_group_.end() && rows_[found->second].group == group;
}

bool PendingOffsets::has(Slot group, Slot partition) const {
  return by_group_.lower_bound({group, partition, 0}) !=
         by_group_.upper_bound({group, partition, UINT64_MAX});
}

std::vector<const PendingOffset*> PendingOffsets::list(ProducerId producer) const {
  std::vector<const PendingOffset*> offsets;
  const auto end = by_producer_.upper_bound({producer, kNoSlot, kNoSlot});
  for (auto at = by_producer_.lower_bound({producer, 0, 0}); at != end; ++at)
    offsets.push_back(&rows_[at->second]);
  return offsets;
}

void PendingOffsets::write(Ledger& ledger, PendingOffset offset) {
  const auto own = std::tuple(offset.producer, offset.group, offset.partition);
  remove_between(ledger, by_producer_, own, own);
  offset.turn = 0;
  if (has(offset.group, offset.partition)) {
    const auto last =
        std::prev(by_group_.upper_bound({offset.group, offset.partition, UINT64_MAX}));
    offset.turn = rows_[last->second].turn + 1;
  }
  const bool added = restore(ledger, std::move(offset));
  ENSURE(added);
}

bool PendingOffsets::restore(Ledger& ledger, PendingOffset offset) {
  const auto of_producer = std::tuple(offset.producer, offset.group, offset.partition);
  const auto of_group = std::tuple(offset.group, offset.partition, offset.turn);
  if (by_producer_.contains(of_producer) || by_group_.contains(of_group)) return false;
  metadata_bytes_ += offset.values.metadata.size();
  const Slot slot = rows_.add(ledger, std::move(offset));
  by_producer_.emplace(of_producer, slot);
  by_group_.emplace(of_group, slot);
  by_partition_.emplace(std::pair(rows_[slot].partition, slot), slot);
  return true;
}

void PendingOffsets::remove(Ledger& ledger, Slot slot) {
  const PendingOffset& offset = rows_[slot];
  by_producer_.erase({offset.producer, offset.group, offset.partition});
  by_group_.erase({offset.group, offset.partition, offset.turn});
  by_partition_.erase({offset.partition, slot});
  metadata_bytes_ -= offset.values.metadata.size();
  rows_.remove(ledger, slot);
}

template <class Key>
void PendingOffsets::remove_between(Ledger& ledger, std::map<Key, Slot>& index, Key first,
                                    Key last) {
  for (auto at = index.lower_bound(first); at != index.end() && at->first <= last;)
    remove(ledger, (at++)->second);
}

void PendingOffsets::forget_writes(Ledger& ledger, Slot group, Slot partition, std::uint64_t turn) {
  remove_between(ledger, by_group_, {group, partition, 0}, {group, partition, turn});
}

void PendingOffsets::forget_producer(Ledger& ledger, ProducerId producer) {
  remove_between(ledger, by_producer_, {producer, 0, 0}, {producer, kNoSlot, kNoSlot});
}

void PendingOffsets::forget_group(Ledger& ledger, Slot group) {
  remove_between(ledger, by_group_, {group, 0, 0}, {group, kNoSlot, 0});
}

void PendingOffsets::forget_partition(Ledger& ledger, Slot partition) {
  remove_between(ledger, by_partition_, {partition, 0}, {partition, kNoSlot});
}

}  // namespace weir::state
