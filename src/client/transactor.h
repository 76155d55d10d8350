// Transactor: what one transactional producer says to its coordinator.
//
// In the first protocol partitions are added to a transaction before their first batch. In the
// second (KIP-890) the batches add them, and each end gives a new epoch. Every call is repeated
// while the coordinator is loading, busy, absent or elsewhere. Lives on the cluster's loop.
//
// Tests: transactions_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "client/consumer.h"
#include "client/coordinator.h"

namespace weir::client {

enum class TransactionProtocol : std::uint8_t { first, second };
enum class TransactionEnd : std::uint8_t { abort, commit };

struct TransactionOptions {
  std::string id;
  /// The cluster aborts a transaction that stays open for longer.
  Duration timeout = kTransactionTimeoutDefault;
  /// If none is set, the producer speaks the newest protocol that the cluster offers.
  std::optional<TransactionProtocol> protocol = {};
};

struct ProducerPair {
  ProducerId id{-1};
  ProducerEpoch epoch{-1};

  friend bool operator==(const ProducerPair&, const ProducerPair&) = default;
};

/// Returns the newest protocol that the cluster offers. Errors: unsupported (a cluster of weir at
/// feature level 1), and those of a call.
rt::Task<Result<TransactionProtocol>> newest_transaction_protocol(Cluster& cluster,
                                                                  MonoTime deadline);

class Transactor {
 public:
  Transactor(Cluster& cluster, TransactionOptions options);

  const std::string& id() const { return coordinator_.key(); }
  /// These two are known after `init`.
  ProducerPair pair() const { return pair_; }
  TransactionProtocol protocol() const { return protocol_; }

  /// Takes a new epoch, which aborts the id's open transaction. The first call fences every other
  /// producer of the id. Errors: unsupported, precondition (fenced), and those of a call.
  rt::Task<Result<void>> init(MonoTime deadline);
  /// Notes that the transaction will write to a partition, and so opens it.
  void want(const TopicPartition& at);
  /// Ends when batches may be sent to a wanted partition. One request adds all that are wanted.
  rt::Task<Result<void>> admit(TopicPartition at, MonoTime deadline);
  /// Sends nothing if no partition was wanted. After an error that may pass, the outcome is
  /// unknown, and the same call may be repeated. Errors: precondition (fenced or timed out), and
  /// those of a call.
  rt::Task<Result<void>> end(TransactionEnd how, MonoTime deadline);

 private:
  rt::Task<Result<void>> add_wanted(MonoTime deadline);

  Coordinator coordinator_;
  Duration timeout_;
  std::optional<TransactionProtocol> asked_protocol_;
  TransactionProtocol protocol_ = TransactionProtocol::first;
  ProducerPair pair_;
  std::set<TopicPartition> wanted_;
  /// The coordinator knows of these among the wanted partitions.
  std::set<TopicPartition> added_;
  bool adding_ = false;
  rt::Event add_ended_;
};

}  // namespace weir::client
