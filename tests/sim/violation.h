// The ways in which a run can break weir's promises.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace weir::sim {

enum class Violation : std::uint8_t {
  lost,           // acknowledged, and not there
  duplicate,      // twice, though its producer is idempotent or never repeats
  reordered,      // not in the order of such a producer
  altered,        // other bytes than were sent, or never sent
  two_values,     // another record at an offset that was read or acknowledged before
  hole,           // offsets are not dense
  skipping_poll,  // an answer does not begin at the asked offset, or jumps
  withdrawn,      // read once, and beyond the end later
  stale_refusal,  // refused although what it names existed before the request
  stale_end,      // an end below what was acknowledged before the request
  wrong_refusal,  // the next batch of an idempotent producer was refused
  corrupt,        // a broker says that data is damaged
  digest,         // two states at one position
  halted,         // a broker stopped serving
  missing,        // the state names an object that is not in the store
  leaked,         // an object that nothing names stays in the store
  kept,           // records stay beyond their retention
  stuck,          // no progress in bounded time after the last fault
  unloadable,     // a snapshot was written that does not load
  unfit_store,    // a broker starts on a store that ignores conditions
  wrong_time,     // the offset for a time lies behind a record of that time
  stranger_served,  // the peer port accepts a caller that is no broker of the cluster
  // Compacted topics: compacted_view.h.
  resurrected,     // a record that was gone is there again, or an older one than what is gone
  tombstone_gone,  // before delete.retention.ms
  uncompacted,     // an older record of a key below the offset up to which all is clean
  // Groups: group_checker.h.
  two_owners,       // two members own a partition in one generation
  offset_back,      // a committed offset below one that was known before
  skipped_work,     // a committed offset beyond what was processed
  fenced_commit,    // a commit of an older generation after one of a newer
  committed_twice,  // a position was committed twice with success
  torn_output,      // an offset without the output that was committed with it
  expired_alive,    // a member or broker that gave signs of life was put out as silent
  // Transactions: transactions/README.md.
  dirty_read,         // a record was read before anybody asked to commit it
  aborted_read,       // a record of an aborted transaction was read
  torn_transaction,   // only a part of a transaction is visible
  wrong_last_stable,  // it is beyond an open transaction, or stays at one that has ended
  zombie_served,      // an instance succeeds after a newer one has taken its id
  wrong_sum,          // transfers have made or destroyed money
  cycle,              // committed transactions depend on each other
};
std::string_view to_string(Violation kind);

struct Finding {
  Violation kind;
  std::string text;
};

}  // namespace weir::sim
