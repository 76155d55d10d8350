// Makes the command that ends a transaction, with a marker for each partition in which the state
// knows it to have records. Pure.
//
// A marker is as old as the youngest record of its partition, but not younger than `now`. So
// retention, merges and searches by time need no rule for it.
//
// Tests: transactions_test.cc.
#pragma once

#include <string>

#include "api/transaction_values.h"
#include "base/time.h"
#include "engine/log/proposal.h"
#include "state/transactions/transaction_table.h"

namespace weir::engine {

struct Ending {
  std::string id;
  api::ProducerPair pair;
  api::TransactionState outcome = api::TransactionState::aborted;
  state::EndedBy by = state::EndedBy::broker;
};

/// The proposal dies at its deadline and with the incarnation, as all that speak for a client do.
Proposal end_proposal(const state::State& state, const Ending& ending, WallMillis now);

}  // namespace weir::engine
