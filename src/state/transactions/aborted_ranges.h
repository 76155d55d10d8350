// AbortedRanges: the aborted transactions whose records partitions may still hold.
//
// A row lasts until the start passes its marker, a merge or a compaction has taken its records
// out, or its topic ends. The ranges of one producer in one partition do not overlap. Partitions
// are named by their slots.
//
// Tests: aborted_ranges_test.cc.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <tuple>
#include <utility>

#include "state/state.h"
#include "state/transactions/rows.h"

namespace weir::state {

struct AbortedRow : AbortedRange {
  api::PartitionRef at;
};

Hash128 hash_of(const AbortedRow& row);

class AbortedRanges {
 public:
  std::size_t count() const { return rows_.count(); }
  /// These do what State says of `aborted_at` and `visit_aborted`.
  std::optional<AbortedRange> find(Slot partition, ProducerId producer, Offset offset) const;
  void visit(Slot partition, Offset from,
             const std::function<bool(const AbortedRange&)>& visit) const;

  /// Returns false, and adds nothing, if the partition has a range with that marker.
  bool add(Ledger& ledger, Slot partition, const AbortedRow& row);
  /// Forgets the ranges that lie wholly at or after `base` and before `end`.
  void forget_within(Ledger& ledger, Slot partition, Offset base, Offset end);
  void forget_below(Ledger& ledger, Slot partition, Offset end) {
    forget_within(ledger, partition, Offset(0), end);
  }

  Rows<AbortedRow>& rows() { return rows_; }

 private:
  Rows<AbortedRow> rows_;
  std::map<std::pair<Slot, Offset>, Slot> by_marker_;
  std::map<std::tuple<Slot, ProducerId, Offset>, Slot> by_producer_;
};

}  // namespace weir::state
