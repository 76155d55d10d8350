// TransactionTimeouts: aborts transactions that stay open for longer than their time-out.
//
// Each broker measures from when it first saw a transaction open, on a clock that stands still
// during an outage of the log. The preferred broker of the id acts first. A broker that starts
// takes over the age on which the cluster's clock and its own agree, so restarts cannot keep a
// transaction open for ever. The command names pair and beginning, so it can end no other
// transaction.
//
// A round costs one step per open transaction, so rounds are longer where there are many. Nothing
// runs while none is open.
#pragma once

#include <memory>
#include <vector>

#include "engine/groups/group_clock.h"
#include "engine/transactions/transaction_parts.h"
#include "rt/event.h"

namespace weir::engine {

class TransactionTimeouts {
 public:
  TransactionTimeouts(TransactionParts parts, const Options& options);

  /// Call this after each fold, and after a reload.
  void state_changed();
  rt::Task<void> run();
  void stop();

 private:
  struct Watched {
    Position began;
    ProducerId producer;
    /// The transaction counts as open since this time of `clock_`.
    MonoTime since;
    MonoTime due;
  };
  class Aborts;
  void watch();
  Duration inherited_age(const state::TransactionalId& id) const;
  Duration round() const;
  void abort_due();

  TransactionParts parts_;
  GroupClock clock_;
  /// The log was folded up to here when this process began to serve.
  Position started_at_;
  /// The open transactions of the last round, in the order of the state.
  std::vector<Watched> watched_;
  /// The sink is shared with the proposer's queue.
  std::shared_ptr<Aborts> aborts_;
  bool stopping_ = false;
  bool idle_ = false;
  rt::Event changed_;
  Gauge& ids_;
  Gauge& open_;
  Gauge& oldest_seconds_;
  Gauge& aborted_ranges_;
};

}  // namespace weir::engine
