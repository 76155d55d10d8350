// ProducerMemory: what one partition remembers of idempotent producers. Pure.
//
// It learns from the batches in the stream, which old gateways store without any check. So it takes
// every sequence, and only `check` refuses.
//
// Tests: partition_fold_test.cc.
#pragma once

#include <map>

#include "record/batch_view.h"
#include "state/producers/runs.h"

namespace weir::gateway {

struct RememberedProducer {
  state::RunMemory runs;
  /// The stream stored the producer's last batch at this time.
  WallMillis written;
  std::int64_t last_timestamp_ms = -1;

  friend bool operator==(const RememberedProducer&, const RememberedProducer&) = default;
};

struct ProducerMemory {
  std::map<ProducerId, RememberedProducer> by_id;
  /// No producer with a greater id was forgotten.
  ProducerId forgotten_id_max{-1};

  /// An unknown producer has no runs.
  state::RunMemory runs_of(ProducerId id) const;
  void remember(const record::BatchView& batch, WallMillis written);
  void forget_before(WallMillis time);

  friend bool operator==(const ProducerMemory&, const ProducerMemory&) = default;
};

/// Whether the batch's producer has an id of its own and numbers its records.
bool is_sequenced(const record::BatchView& batch);
/// Judges a sequenced batch as the bucket engine does. The value is the offset of a duplicate.
state::ItemOutcome check_batch(const state::RunMemory& runs, const record::BatchView& batch);
/// Adds a sequenced batch that lies at `base`. After a gap the runs begin anew.
void add_batch(state::RunMemory& runs, const record::BatchView& batch, Offset base);

}  // namespace weir::gateway
