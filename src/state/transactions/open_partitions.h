// OpenPartitions: the partitions in which open transactions have records.
//
// A row lasts until its transaction or its topic ends. Partitions are named by their slots.
//
// Tests: transactions_test.cc.
#pragma once

#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "api/limits.h"
#include "api/transaction_values.h"
#include "state/transactions/rows.h"

namespace weir::state {

struct OpenPartitionRow : api::OpenPartition {
  ProducerId producer;
};

Hash128 hash_of(const OpenPartitionRow& row);

class OpenPartitions {
 public:
  std::size_t count() const { return rows_.count(); }
  std::size_t count_of(ProducerId producer) const;
  /// Returns where the producer's transaction begins in the partition, if it has records there.
  std::optional<Offset> first_of(ProducerId producer, Slot partition) const;
  /// Returns where the oldest open transaction begins in the partition, if there is one.
  std::optional<Offset> first_in(Slot partition) const;
  /// Lists the partitions of a producer's transaction, sorted.
  std::vector<api::OpenPartition> list(ProducerId producer) const;

  /// Returns false, and adds nothing, if the partition has a row of that producer or offset.
  bool add(Ledger& ledger, Slot partition, const OpenPartitionRow& row);
  void forget_producer(Ledger& ledger, ProducerId producer);
  void forget_partition(Ledger& ledger, Slot partition);

  Rows<OpenPartitionRow>& rows() { return rows_; }

  /// The limits are variables so that tests can lower them.
  std::size_t rows_max = api::kOpenPartitionsMax;
  std::size_t rows_per_producer_max = api::kPartitionsPerTransactionMax;

 private:
  void remove(Ledger& ledger, Slot partition, Slot slot);

  Rows<OpenPartitionRow> rows_;
  std::map<std::pair<ProducerId, Slot>, Slot> by_producer_;
  std::map<std::pair<Slot, Offset>, Slot> by_partition_;
  std::unordered_map<std::int64_t, std::size_t> counts_;
};

}  // namespace weir::state
