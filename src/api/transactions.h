// TransactionApi: transactions, as `broker` sees them (docs/transactions.md).
//
// Any broker serves any transactional id. What is refused was refused by the fold or after a
// barrier. Every call that can suspend may refuse with `unsupported_level` below feature level 2,
// and with `malformed` for an id that is empty or longer than kTransactionalIdBytesMax. Those that
// take a claim may refuse with `unknown_transactional_id` and `invalid_producer_epoch`.
//
// Tests: engine/transactions/transactions_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/offsets.h"
#include "api/outcome.h"
#include "api/transaction_values.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

/// Who a request says that it comes from.
struct TransactionClaim {
  std::string id;
  ProducerPair pair;
  TransactionProtocol protocol = TransactionProtocol::second;
};

/// How long a client waits for its answer. Once it has given up it may have begun its next
/// transaction, so its request is not carried on.
struct ClientWait {
  MonoTime deadline;
  /// If given, this flag outlives the task, and is set when the connection has closed.
  const bool* gone = nullptr;

  bool is_over(MonoTime now) const { return now >= deadline || (gone != nullptr && *gone); }
};

struct PairOutcome : Outcome {
  /// The client goes on with this pair.
  ProducerPair pair = {};
};

struct JoinOutcome : Outcome {
  /// The value for `ProduceItem::transaction`.
  std::uint64_t transaction = 0;
};

class TransactionApi {
 public:
  virtual ~TransactionApi() = default;

  /// Gives the id a new epoch, and aborts its open transaction. `claim.pair` is not set for a new
  /// instance, which fences all older ones. Refusals: invalid_producer_epoch, limit_reached.
  virtual rt::Task<PairOutcome> init(TransactionClaim claim, std::int32_t timeout_ms,
                                     ClientWait wait) = 0;
  /// Opens a transaction of the first protocol, unless one is open. Partitions and groups join it
  /// with their first write. Refusal: transaction_too_large, if too many are open.
  virtual rt::Task<Outcome> begin(TransactionClaim claim, ClientWait wait) = 0;
  /// Finds the transaction that the batches of a request belong to. It suspends only for a barrier
  /// before a refusal. Refusal, in the first protocol: not_in_transaction.
  /// Producing the batches may then be refused in the same ways, and with transaction_too_large.
  virtual rt::Task<JoinOutcome> join(TransactionClaim claim, ClientWait wait) = 0;
  /// Adds offsets to the transaction, with one outcome for each. Refusals are those of `join` and
  /// of OffsetApi::commit_offsets.
  virtual rt::Task<std::vector<Outcome>> commit_offsets(TransactionClaim claim, MemberId from,
                                                        std::vector<OffsetToCommit> offsets,
                                                        ClientWait wait) = 0;
  /// Ends the transaction as `outcome`, which is `committed` or `aborted`. A repetition gets the
  /// same answer. Refusal: invalid_transaction_state.
  virtual rt::Task<PairOutcome> end(TransactionClaim claim, TransactionState outcome,
                                    ClientWait wait) = 0;
  /// Aborts the open transaction of a pair on behalf of an operator, and raises its epoch. It
  /// succeeds if the producer has none open. Refusal: invalid_producer_epoch.
  virtual rt::Task<Outcome> force_abort(ProducerPair pair, ClientWait wait) = 0;

  /// These read the state as this broker knows it, so a fresh answer takes a barrier first.
  virtual std::optional<TransactionInfo> describe(std::string_view id) const = 0;
  /// Visits all transactional ids, in no particular order, until `visit` returns false.
  virtual void visit_all(const std::function<bool(const TransactionSummary&)>& visit) const = 0;
  /// Visits the open transactions, the oldest first, until `visit` returns false.
  virtual void visit_open(const std::function<bool(const TransactionSummary&)>& visit) const = 0;
};

}  // namespace weir::api
