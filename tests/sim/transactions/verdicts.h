// What each application relies on, judged by a finished History. README.md states the rules.
//
// Tests: history_test.cc.
#pragma once

#include "tests/sim/transactions/history.h"

namespace weir::sim {

/// The topics of the applications. Only `balances` is compacted.
struct ApplicationTopics {
  /// The key is an account, and the value is added to it. Plain records add nothing.
  TopicId ledger;
  /// The key is an account, and the value is what it holds now. Accounts begin at 0.
  TopicId balances;
  /// Each record is an element of the list of its key.
  TopicId lists;
  /// Key and value are the partition and the offset of a record of the ledger.
  TopicId copies;
};

void check_transfers(const History& history, const ApplicationTopics& topics, Checker& checker);
void check_lists(const History& history, const ApplicationTopics& topics, Checker& checker);
void check_copies(const History& history, const ApplicationTopics& topics, Checker& checker);

}  // namespace weir::sim
