// TransactionAdmin: transactions as an operator sees them, on weir and on Apache Kafka.
//
// Transient errors are retried until the deadline. The cluster outlives the calls.
//
// Tests: transactions_test.cc, tests/e2e/test_txn_commands.py.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "client/transactor.h"

namespace weir::client {

struct TransactionListing {
  std::string id;
  ProducerId producer;
  /// Kafka's word for the state: "Ongoing", "CompleteCommit", …
  std::string state;
  /// This broker has listed the id.
  NodeId coordinator;
};

struct TransactionFilter {
  /// Lists only the ids whose transaction has not ended in all its partitions.
  bool open = false;
  /// If this is empty, all producers are listed.
  std::vector<ProducerId> producers = {};
};

struct TransactionDescription {
  std::string id;
  ProducerPair pair;
  std::string state;
  Duration timeout{};
  /// When the open or the last transaction began, by the clock of a broker.
  std::optional<WallMillis> began;
  /// The partitions of the open transaction, sorted.
  std::vector<TopicPartition> partitions;

  /// Whether the transaction is open and its outcome is not decided.
  bool is_ongoing() const { return state == "Ongoing"; }
};

class TransactionAdmin {
 public:
  explicit TransactionAdmin(Cluster& cluster) : cluster_(cluster) {}

  /// Asks every broker, and sorts by id. Ids that we may not describe are left out.
  rt::Task<Result<std::vector<TransactionListing>>> list(TransactionFilter filter,
                                                         MonoTime deadline);
  /// Errors: not_found, and those of a call.
  rt::Task<Result<TransactionDescription>> describe(std::string id, MonoTime deadline);
  /// Describes many ids with few requests, and sorts by id. Those that are gone are left out.
  rt::Task<Result<std::vector<TransactionDescription>>> describe_listed(
      std::vector<TransactionListing> listed, MonoTime deadline);
  /// Takes the id over as a new instance would. This aborts whichever transaction is open by then.
  rt::Task<Result<void>> fence(TransactionDescription transaction, MonoTime deadline);

 private:
  rt::Task<Result<std::vector<TransactionListing>>> list_once(wire::ListTransactionsRequest request,
                                                              MonoTime deadline);

  Cluster& cluster_;
};

}  // namespace weir::client
