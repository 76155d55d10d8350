// The three applications. Each knows only what a Kafka client tells it, and a new instance begins
// with nothing but the topics. verdicts.h judges what they leave there.
#pragma once

#include "tests/sim/transactions/service.h"

namespace weir::sim {

/// Moves amounts between the accounts that belong to the teller with this number. A transfer writes
/// the amounts to the ledger, and the new balances to a compacted topic, from which the next
/// instance restores them.
rt::Task<void> transfer(Instance instance, std::uint32_t teller);

/// Appends to lists that all appenders share, and reads them inside its transactions.
rt::Task<void> append_to_lists(Instance instance);

/// How the old instance of a copier is kept from committing.
enum class Fencing : std::uint8_t {
  by_id,     // the new one takes its transactional id
  by_group,  // the new one takes its place in a group (KIP-447)
};
/// Polls one partition of the ledger, sends a copy of each record, and commits its offset with
/// them.
rt::Task<void> copy(Instance instance, PartitionRef input, Fencing fencing);

}  // namespace weir::sim
