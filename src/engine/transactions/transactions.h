// Transactions: turns the requests of transactional clients into commands.
//
// A command is made from this broker's state, which may be old, and names what it saw there. If the
// fold finds that outdated, the broker has by then folded the newer state, and makes the command
// again: it "looks again". It does so only while the client waits, because a client that has given
// up may be in its next transaction (spec/TxnFold.tla).
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/transactions.h"
#include "engine/groups/committed_offsets.h"
#include "engine/log/outcome_wait.h"
#include "engine/transactions/transaction_parts.h"
#include "rt/event.h"

namespace weir::engine {

class Transactions final : public api::TransactionApi {
 public:
  Transactions(TransactionParts parts, CommittedOffsets& offsets);

  rt::Task<api::PairOutcome> init(api::TransactionClaim claim, std::int32_t timeout_ms,
                                  api::ClientWait wait) override;
  rt::Task<api::Outcome> begin(api::TransactionClaim claim, api::ClientWait wait) override;
  rt::Task<api::JoinOutcome> join(api::TransactionClaim claim, api::ClientWait wait) override;
  rt::Task<std::vector<api::Outcome>> commit_offsets(api::TransactionClaim claim,
                                                     api::MemberId from,
                                                     std::vector<api::OffsetToCommit> offsets,
                                                     api::ClientWait wait) override;
  rt::Task<api::PairOutcome> end(api::TransactionClaim claim, api::TransactionState outcome,
                                 api::ClientWait wait) override;
  rt::Task<api::Outcome> force_abort(api::ProducerPair pair, api::ClientWait wait) override;

  std::optional<api::TransactionInfo> describe(std::string_view id) const override;
  void visit_all(const std::function<bool(const api::TransactionSummary&)>& visit) const override;
  void visit_open(const std::function<bool(const api::TransactionSummary&)>& visit) const override;

 private:
  using Folded = Result<state::CommandOutcome>;
  /// Proposes what `make` makes of the present state, until the fold finds its guards to hold.
  rt::Task<Folded> propose(std::function<Proposal()> make, api::ClientWait wait);
  /// Refuses an id or a cluster that cannot have transactions.
  rt::Task<api::Outcome> check(const api::TransactionClaim& claim, MonoTime deadline);
  /// The same, and spares a command that would have to be made again.
  rt::Task<api::Outcome> check_and_catch_up(const api::TransactionClaim& claim, MonoTime deadline);
  Proposal init_proposal(const api::TransactionClaim& claim, std::int32_t timeout_ms,
                         std::shared_ptr<OutcomeWait>& aborting);
  api::JoinOutcome find_transaction(const api::TransactionClaim& claim) const;

  TransactionParts parts_;
  CommittedOffsets& offsets_;
  /// An init outdates the commands of all others for its id, so they take turns.
  std::set<std::string> initialising_;
  rt::Event init_ended_{parts_.loop};
  Counter& committed_;
  Counter& aborted_;
  Counter& looks_again_;
};

}  // namespace weir::engine
