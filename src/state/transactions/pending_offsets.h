// PendingOffsets: offsets of groups that open transactions have written.
//
// Of all writes of one offset the latest counts, whenever its transaction commits. So a write that
// takes effect removes the pending ones before it, which never could. Groups and partitions are
// named by their slots.
//
// Tests: pending_offsets_test.cc.
#pragma once

#include <cstdint>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "state/groups/offset_table.h"
#include "state/transactions/rows.h"

namespace weir::state {

struct PendingOffset {
  ProducerId producer;
  api::PartitionRef at;
  /// Orders the pending writes of one offset; a later one has a greater number.
  std::uint64_t turn = 0;
  OffsetValues values;
  /// The slots are not part of the state. The hash of the group's id stands for the group.
  Slot group = kNoSlot;
  Slot partition = kNoSlot;
  std::uint64_t group_hash = 0;
};

Hash128 hash_of(const PendingOffset& offset);

class PendingOffsets {
 public:
  std::size_t count() const { return rows_.count(); }
  std::uint64_t metadata_bytes() const { return metadata_bytes_; }
  const PendingOffset* find(ProducerId producer, Slot group, Slot partition) const;
  bool has(Slot group) const;
  bool has(Slot group, Slot partition) const;
  /// Lists what a producer has written, ordered by the slots of the groups.
  std::vector<const PendingOffset*> list(ProducerId producer) const;

  /// Adds an offset as the latest write, in the place of the producer's earlier one.
  void write(Ledger& ledger, PendingOffset offset);
  /// Adds an offset with the turn that it has. Returns false if the producer or the turn is taken.
  bool restore(Ledger& ledger, PendingOffset offset);
  /// Forgets the writes of one offset up to this turn.
  void forget_writes(Ledger& ledger, Slot group, Slot partition, std::uint64_t turn = UINT64_MAX);
  void forget_producer(Ledger& ledger, ProducerId producer);
  void forget_group(Ledger& ledger, Slot group);
  void forget_partition(Ledger& ledger, Slot partition);

  Rows<PendingOffset>& rows() { return rows_; }

 private:
  /// Removes the rows whose keys in `index` lie between the two, both included.
  template <class Key>
  void remove_between(Ledger& ledger, std::map<Key, Slot>& index, Key first, Key last);
  void remove(Ledger& ledger, Slot slot);

  Rows<PendingOffset> rows_;
  /// The keys are (producer, group, partition), (group, partition, turn) and (partition, row).
  std::map<std::tuple<ProducerId, Slot, Slot>, Slot> by_producer_;
  std::map<std::tuple<Slot, Slot, std::uint64_t>, Slot> by_group_;
  std::map<std::pair<Slot, Slot>, Slot> by_partition_;
  std::uint64_t metadata_bytes_ = 0;
};

}  // namespace weir::state
