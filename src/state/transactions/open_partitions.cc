#include "state/transactions/open_partitions.h"

#include <algorithm>

namespace weir::state {

Hash128 hash_of(const OpenPartitionRow& row) {
  HashWords words;
  words.add(row.producer.value).add(row.at.topic).add(std::int64_t{row.at.partition.value});
  return words.add(row.first.value).finish(UnitKind::open_partition);
}

std::size_t OpenPartitions::count_of(ProducerId producer) const {
  const auto found = counts_.find(producer.value);
  return found == counts_.end() ? 0 : found->second;
}

std::optional<Offset> OpenPartitions::first_of(ProducerId producer, Slot partition) const {
  const auto found = by_producer_.find({producer, partition});
  if (found == by_producer_.end()) return std::nullopt;
  return rows_[found->second].first;
}

std::optional<Offset> OpenPartitions::first_in(Slot partition) const {
  const auto found = by_partition_.lower_bound({partition, Offset(0)});
  if (found == by_partition_.end() || found->first.first != partition) return std::nullopt;
  return found->first.second;
}

std::vector<api::OpenPartition> OpenPartitions::list(ProducerId producer) const {
  std::vector<api::OpenPartition> partitions;
  for (auto at = by_producer_.lower_bound({producer, 0});
       at != by_producer_.end() && at->first.first == producer; ++at)
    partitions.push_back(rows_[at->second]);
  std::ranges::sort(partitions, {}, &api::OpenPartition::at);
  return partitions;
}

bool OpenPartitions::add(Ledger& ledger, Slot partition, const OpenPartitionRow& row) {
  if (by_producer_.contains({row.producer, partition}) ||
      by_partition_.contains({partition, row.first}))
    return false;
  const Slot slot = rows_.add(ledger, row);
  by_producer_.emplace(std::pair(row.producer, partition), slot);
  by_partition_.emplace(std::pair(partition, row.first), slot);
  ++counts_[row.producer.value];
  return true;
}

void OpenPartitions::remove(Ledger& ledger, Slot partition, Slot slot) {
  const OpenPartitionRow& row = rows_[slot];
  by_producer_.erase({row.producer, partition});
  by_partition_.erase({partition, row.first});
  if (--counts_[row.producer.value] == 0) counts_.erase(row.producer.value);
  rows_.remove(ledger, slot);
}

void OpenPartitions::forget_producer(Ledger& ledger, ProducerId producer) {
  for (auto at = by_producer_.lower_bound({producer, 0});
       at != by_producer_.end() && at->first.first == producer;) {
    const auto [key, slot] = *at++;
    remove(ledger, key.second, slot);
  }
}

void OpenPartitions::forget_partition(Ledger& ledger, Slot partition) {
  for (auto at = by_partition_.lower_bound({partition, Offset(0)});
       at != by_partition_.end() && at->first.first == partition;)
    remove(ledger, partition, (at++)->second);
}

}  // namespace weir::state
