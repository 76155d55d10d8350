// The plain values of transactions, which the cluster state and the broker share.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "base/ids.h"

namespace weir::api {

/// A producer id with its epoch. Both are -1 where there is no pair.
struct ProducerPair {
  ProducerId id{-1};
  ProducerEpoch epoch{-1};

  bool is_set() const { return id.value >= 0; }
  friend bool operator==(const ProducerPair&, const ProducerPair&) = default;
};

/// The version of a request says which protocol it speaks. The second one (KIP-890) has Produce
/// from version 12, TxnOffsetCommit from version 5 and EndTxn from version 5.
enum class TransactionProtocol : std::uint8_t { first, second };

/// The numbers are stored. A transaction ends in one step, so Kafka's "Prepare" states are missing.
enum class TransactionState : std::uint8_t { empty = 0, open = 1, committed = 2, aborted = 3 };

/// A transactional id with its open transaction, or else with its last one.
struct TransactionSummary {
  std::string id;
  ProducerPair pair;
  TransactionState state = TransactionState::empty;
  std::int32_t timeout_ms = 0;
  /// This is the wall time of the beginning, or -1 while the state is `empty`.
  std::int64_t began_ms = -1;
};

struct OpenPartition {
  PartitionRef at;
  /// The transaction's first record in the partition has this offset.
  Offset first;

  friend bool operator==(const OpenPartition&, const OpenPartition&) = default;
};

struct TransactionInfo : TransactionSummary {
  /// The open transaction has records in these partitions, and offsets of these groups. Both lists
  /// are sorted.
  std::vector<OpenPartition> partitions;
  std::vector<std::string> groups;
};

}  // namespace weir::api
