// TransactionTable: the transactional ids, found by name and by their present producer id.
//
// Each id stands in one of two orders: the open ones by when their transaction began, and the
// others by when they changed last. Equal positions are ordered by producer id.
//
// Tests: transactions_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "api/transaction_values.h"
#include "state/limits.h"
#include "state/slot_index.h"
#include "state/transactions/rows.h"

namespace weir::state {

/// The numbers of the field `ended_by` of EndTransaction.
enum class EndedBy : std::int8_t { broker = 0, first_protocol = 1, second_protocol = 2 };

struct TransactionalId {
  std::string name;
  api::ProducerPair current;
  /// A client that names this pair repeats the request that raised the epoch. A new instance wipes
  /// it, so that an older one never learns the new epoch.
  api::ProducerPair previous;
  std::int32_t timeout_ms = 0;
  bool open = false;
  /// How the last transaction that has ended came out. It is never `open`.
  api::TransactionState outcome = api::TransactionState::empty;
  /// The last new instance came at this position.
  Position opened;
  /// The open or the last transaction began at this position and wall time.
  Position began;
  std::int64_t began_ms = -1;
  Position changed;
};

Hash128 hash_of(const TransactionalId& id);
api::TransactionSummary summary_of(const TransactionalId& id);
/// Checks the pair of a request against the id that it names, which may be null. Returns `none` for
/// the present pair only.
api::Refusal judge_pair(const TransactionalId* id, api::ProducerPair pair);

class TransactionTable {
 public:
  using Visit = std::function<bool(const TransactionalId&)>;

  std::size_t count() const { return rows_.count(); }
  std::size_t open_count() const { return open_.size(); }
  /// These return null for an unknown id. The pointer is valid until the id is removed.
  const TransactionalId* find(std::string_view name) const;
  const TransactionalId* find(ProducerId producer) const;
  bool is_open(ProducerId producer) const;
  /// These visit until `visit` returns false: all ids in no particular order, the open ones from
  /// the oldest on, and the others from the longest unchanged on.
  void visit_all(const Visit& visit) const;
  void visit_open(const Visit& visit) const { visit_in(open_, visit); }
  void visit_idle(const Visit& visit) const { visit_in(idle_, visit); }

  /// Displaces the longest unchanged ids until one with a name of this length fits the limits.
  /// Returns false if open ones are in the way.
  bool make_room(Ledger& ledger, std::size_t name_bytes);
  /// Requires that neither the name nor the producer id is in use.
  void add(Ledger& ledger, TransactionalId id);
  /// Changes anything but the name.
  void edit(Ledger& ledger, const TransactionalId& id,
            const std::function<void(TransactionalId&)>& change);
  void remove(Ledger& ledger, const TransactionalId& id);

  Rows<TransactionalId>& rows() { return rows_; }

  /// The limits are variables so that tests can lower them.
  std::size_t ids_max = kTransactionalIdsMax;
  std::size_t open_max = api::kOpenTransactionsMax;

 private:
  using Order = std::set<std::pair<Position, ProducerId>>;
  Slot slot_of(ProducerId producer) const;
  void visit_in(const Order& order, const Visit& visit) const;
  void link(Slot slot);
  void unlink(Slot slot);

  Rows<TransactionalId> rows_;
  SlotIndex by_name_;
  SlotIndex by_producer_;
  Order open_;
  Order idle_;
  std::uint64_t name_bytes_ = 0;
};

}  // namespace weir::state
