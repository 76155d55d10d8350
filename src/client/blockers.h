// Blockers: the open transactions that hold up the read_committed readers of a topic.
//
// The partitions say which producers have a transaction open, and the coordinators say whose it is
// and when it began. The answers come one after the other, so on a busy topic they may be of
// consecutive transactions of a producer.
//
// Tests: transactions_test.cc, tests/e2e/test_txn_commands.py.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/transaction_admin.h"

namespace weir::client {

struct HeldPartition {
  PartitionIndex index;
  /// No reader with read_committed gets to this offset while the transaction is open.
  Offset first;
  Offset end;

  /// Counts the records of all producers, and their markers.
  std::int64_t records() const { return end.value - first.value; }
};

struct Blocker {
  ProducerId producer;
  /// This is missing if we may not describe the id, or if the transaction hangs: Apache Kafka's
  /// coordinator can forget a transaction that a partition still has open.
  std::optional<TransactionDescription> transaction;
  std::vector<HeldPartition> partitions;

  std::int64_t records() const;
};

/// Lists the oldest first, after those whose age is not known. Errors: not_found (the topic), and
/// those of a call.
rt::Task<Result<std::vector<Blocker>>> find_blockers(Cluster& cluster, std::string topic,
                                                     MonoTime deadline);

}  // namespace weir::client
