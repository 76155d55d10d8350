// A read with `read_committed`: the batches, and the aborted transactions among them.
//
// The list is made from the batches that are sent, so its cost follows the answer and not what was
// ever aborted. Clients begin each answer without memory and only compare offsets, so a transaction
// is listed with its first batch in the answer.
//
// The state forgets an aborted transaction when a rewrite has taken its records out, or when the
// start passes it. Either may happen while the old bytes are loaded, and they would then pass for
// committed. So bytes count only if the state that gives the list still has their spans, and still
// has the asked offset (spec/TxnRead.tla).
#pragma once

#include <vector>

#include "api/engine.h"
#include "engine/fetch/reader.h"
#include "engine/log/follower.h"

namespace weir::engine {

struct CommittedRead {
  BytesChain records;
  /// These are in offset order.
  std::vector<api::AbortedTransaction> aborted;
};

/// Reads as `Reader::read` does; `range.before` is at most the last stable offset. The result is
/// also empty if the spans were replaced during each of a few tries. Errors: also not_found, if the
/// partition has lost the asked offset meanwhile.
rt::Task<Result<CommittedRead>> read_committed(const Follower& follower, Reader& reader,
                                               Reader::Range range, Reader::Reading& reading);

}  // namespace weir::engine
