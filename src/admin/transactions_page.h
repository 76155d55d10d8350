// /debug/transactions: the open transactions, oldest first, and the readers that they hold up.
//
// The page is bounded, however many transactions are open and however long their ids are. It is
// gathered on the engine's loop, and written out elsewhere.
//
// Tests: admin_server_test.cc, tests/e2e/test_txn_commands.py.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/transactions.h"
#include "base/time.h"

namespace weir::admin {

inline constexpr std::size_t kShownTransactionsDefault = 100;
inline constexpr std::size_t kShownTransactionsMax = 1000;
/// These two apply to each transaction.
inline constexpr std::size_t kShownPartitionsMax = 20;
inline constexpr std::size_t kShownIdBytesMax = 256;

struct TransactionsQuery {
  /// If this is set, only the records in that topic count.
  std::optional<TopicId> topic;
  std::size_t count_max = kShownTransactionsDefault;
};

struct HeldPartition {
  std::string topic;
  PartitionIndex index;
  Offset first;
  Offset end;
};

struct OpenTransaction {
  /// Its id may be cut short.
  api::TransactionSummary summary;
  std::size_t id_bytes = 0;
  /// These two also count the partitions that are not listed.
  std::size_t partition_count = 0;
  std::int64_t records = 0;
  std::vector<HeldPartition> partitions = {};
};

struct OpenTransactions {
  std::vector<OpenTransaction> shown;
  bool more = false;
};

OpenTransactions gather_open_transactions(const api::TransactionApi& transactions,
                                          const api::Catalog& catalog,
                                          const TransactionsQuery& query);
/// Returns JSON with a line break at the end.
std::string transactions_page(const OpenTransactions& open, WallMillis now);

}  // namespace weir::admin
