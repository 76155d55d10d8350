// What the classes of this folder work with. All of it outlives them.
//
// Tests: those of the classes that take it.
#pragma once

#include <string_view>

#include "base/log.h"
#include "base/metrics.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "state/transactions/transaction_table.h"

namespace weir::engine {

/// A log line shows only the beginning of a long transactional id.
inline std::string_view logged_id(std::string_view id) { return id.substr(0, 200); }

struct TransactionParts {
  rt::Loop& loop;
  Follower& follower;
  Proposer& proposer;
  Logger& logger;
  Metrics& metrics;

  const state::State& state() const { return follower.state(); }
  const state::TransactionTable& ids() const { return state().transactions(); }
  Counter& ends_counter(const char* labels) const {
    return metrics.counter("weir_transaction_ends_total",
                           "Ends of transactions that this broker has carried out", labels);
  }
};

}  // namespace weir::engine
