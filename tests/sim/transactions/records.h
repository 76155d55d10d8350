// The batches of the workload `transactions`: how producers make them, and what a read_committed
// consumer makes of an answer.
#pragma once

#include <utility>
#include <vector>

#include "api/engine.h"
#include "record/builder.h"
#include "rt/random.h"
#include "tests/sim/transactions/history.h"
#include "tests/sim/transactions/tally.h"

namespace weir::sim {

using NamedWrites = std::vector<std::pair<RecordName, Write>>;

/// Makes one batch of writes that all go to one partition.
api::ProduceItem make_item(const NamedWrites& writes, const record::BatchOptions& options,
                           WallMillis now, rt::Random& random);

/// Works as Kafka's consumer does, which remembers nothing of earlier answers: a producer's batches
/// are dropped from an offset in the list of aborted transactions until its next abort marker.
/// Error: corrupt.
Result<CommittedPoll> consume(PartitionRef at, Offset asked, const api::FetchedPartition& answer,
                              Tally& tally);

}  // namespace weir::sim
