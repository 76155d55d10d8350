#include "state/transactions/aborted_ranges.h"

namespace weir::state {

Hash128 hash_of(const AbortedRow& row) {
  HashWords words;
  words.add(row.producer.value).add(row.at.topic).add(std::int64_t{row.at.partition.value});
  return words.add(row.first.value).add(row.marker.value).finish(UnitKind::aborted_range);
}

std::optional<AbortedRange> AbortedRanges::find(Slot partition, ProducerId producer,
                                                Offset offset) const {
  const auto found = by_producer_.lower_bound({partition, producer, offset});
  if (found == by_producer_.end() || std::get<Slot>(found->first) != partition) return std::nullopt;
  const AbortedRange& range = rows_[found->second];
  if (range.producer != producer || range.first > offset) return std::nullopt;
  return range;
}

void AbortedRanges::visit(Slot partition, Offset from,
                          const std::function<bool(const AbortedRange&)>& visit) const {
  for (auto at = by_marker_.lower_bound({partition, from});
       at != by_marker_.end() && at->first.first == partition; ++at)
    if (!visit(rows_[at->second])) return;
}

bool AbortedRanges::add(Ledger& ledger, Slot partition, const AbortedRow& row) {
  if (by_marker_.contains({partition, row.marker})) return false;
  const Slot slot = rows_.add(ledger, row);
  by_marker_.emplace(std::pair(partition, row.marker), slot);
  by_producer_.emplace(std::tuple(partition, row.producer, row.marker), slot);
  return true;
}

void AbortedRanges::forget_within(Ledger& ledger, Slot partition, Offset base, Offset end) {
  auto at = by_marker_.lower_bound({partition, base});
  while (at != by_marker_.end() && at->first < std::pair(partition, end)) {
    const AbortedRow& row = rows_[at->second];
    if (row.first < base) {
      ++at;
      continue;
    }
    by_producer_.erase({partition, row.producer, row.marker});
    rows_.remove(ledger, at->second);
    at = by_marker_.erase(at);
  }
}

}  // namespace weir::state
