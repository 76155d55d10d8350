// CompactionPlan: what one run over one partition will look at. Pure.
#pragma once

#include <optional>
#include <utility>
#include <vector>

#include "api/topic_settings.h"
#include "base/hash.h"
#include "compaction/due.h"
#include "compaction/pass.h"
#include "state/state.h"

namespace weir::engine {

struct CompactionPlan {
  CompactionPlan(api::PartitionRef partition, std::vector<compaction::AbortedTransaction> known)
      : at(partition), aborted(std::move(known)) {}

  api::PartitionRef at;
  /// The aborted transactions that begin below the end of the dirty range, from the same look at
  /// the state as the spans. One that is missing would replace committed values, so there is no
  /// default.
  std::vector<compaction::AbortedTransaction> aborted;
  compaction::PassOptions pass;
  /// The spans from the start of the partition to the end of the dirty range.
  std::vector<state::SpanInfo> spans;
  /// Hash of each span: what guards a replacement is their sum.
  std::vector<Hash128> digests;
  /// The period of time in which each span was written. Records are not put together with those of
  /// a later period, because retention drops spans whole.
  std::vector<std::int64_t> periods;
  api::SettingsVersion judged_by;
  std::vector<compaction::ProducerEnd> producers;
  std::uint64_t bytes = 0;
  std::uint64_t dirty_bytes = 0;
  /// One stored byte takes at most this many in memory.
  std::uint64_t memory_weight = 1;
};

/// The time of the cluster may be this much behind, for an idle cluster tells it rarely.
inline constexpr std::int64_t kClusterClockLagMaxMs = 3'600'000;

struct PlanOptions {
  /// This broker's own clock.
  WallMillis wall;
  /// Spans of flushes younger than this, or than half of the max lag, end the dirty range: a merge
  /// is about to put them together, and until then each lies in an object of its own, with those of
  /// all other partitions. Kafka leaves its active segment alone likewise.
  std::int64_t unmerged_lag_ms = 0;
  /// The length of a period; with -1 all spans are in the same one.
  std::int64_t extent_ms_max = -1;
};

/// Returns no plan if a run is not due, or the time is unknown. The cluster's time decides what is
/// over. Where a delay begins, this broker's own clock is believed as far as the cluster's may be
/// behind, so that a tombstone never goes too early.
std::optional<CompactionPlan> plan_compaction(const state::State& state,
                                              const api::PartitionRef& at,
                                              const compaction::Settings& settings,
                                              const PlanOptions& options);

}  // namespace weir::engine
