// How producers enter the state and leave it. Private to this layer.
//
// Where a partition does not remember a producer, it may begin at sequence 0, and from level 2
// also exactly where it left off (resume_points.h). Neither can overtake an earlier batch.
//
// In two cases the next sequence cannot be known: the producer's topic was deleted, so that it may
// have given up batches, or its resume point may have been displaced. There a run that `resumes`
// is taken at any sequence. A batch that it overtook is refused later, never called a duplicate.
#pragma once

#include "state/fold.h"

namespace weir::state {

/// Decides whether a run is new, a duplicate or refused: by its transaction first, then as
/// RunMemory does. It also lets a forgotten producer resume.
ItemOutcome admission_of(const Tables& tables, Slot partition, const ProducerRun& run,
                         std::int32_t records);
/// Remembers the run of a span that was placed at `base`, and keeps the number of producers within
/// its limits. One with an open transaction is never displaced. `uses` counts on from the single
/// value `producer_uses`, and the caller stores it.
void accept_run(FoldContext& context, Slot partition, const NewSpan& span, Offset base,
                std::uint64_t& uses);

/// Forgets a producer in all partitions. From level 2 its resume points are kept.
void forget_producer(FoldContext& context, const Producer& producer);
/// Forgets what a partition remembers of producers. Call it before the partition is deleted.
void forget_producers_of(FoldContext& context, Slot partition);

}  // namespace weir::state
