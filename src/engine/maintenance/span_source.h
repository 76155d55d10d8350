// SpanSource: holds the final batches of many spans for a merge or a compaction.
//
// What the cache lacks is loaded object by object, a few at a time, at the pace of maintenance. A
// span whose object is gone, because the state has moved on, is simply absent from the result. One
// that is damaged, or that the store refuses, is reported and absent, so that it stays where it is.
// So is one whose reads have failed for a minute although the store and the log answer, as on a bad
// sector: no object may fail every round of a job.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "engine/maintenance/job_context.h"
#include "engine/segment/region_key.h"
#include "engine/segment/region_loader.h"
#include "rt/event.h"

namespace weir::engine {

/// Since when each object has failed every read with an error that might pass.
using FailingObjects = std::unordered_map<RegionKey, MonoTime, RegionKeyHash>;

class SpanSource {
 public:
  /// `failing` belongs to the job, which keeps it from round to round.
  SpanSource(JobContext& context, FailingObjects& failing);

  /// Makes compressed regions stay so, in the size that the state knows. The cache has them
  /// decompressed; it is used as long as that takes at most `spare_bytes` more.
  void keep_compressed(std::uint64_t spare_bytes) { spare_bytes_ = spare_bytes; }
  /// Loads the spans. Fails if the store or the log has trouble that may pass, or if the store
  /// refuses every read.
  rt::Task<Result<void>> load(const std::vector<state::SpanInfo>& spans);
  /// Returns the final batches of a span, or null if they could not be loaded or are compressed.
  const SharedBytes* find(const state::SpanInfo& span) const;
  bool has(const state::SpanInfo& span) const { return loaded_.contains(RegionKey::of(span)); }
  /// Hands over the region of a span that this source `has`.
  LoadedRegion take(const state::SpanInfo& span);
  std::uint64_t bytes_read() const { return bytes_read_.value(); }

 private:
  using Spans = std::vector<state::SpanInfo>;
  rt::Task<void> load_object(Spans spans);
  rt::Task<void> note_failed(RegionKey object, Error error);
  bool has_failed_for_long(const RegionKey& object);
  rt::Task<bool> store_answers();
  bool take_cached(const state::SpanInfo& span);
  bool take_from_held_entry(const state::SpanInfo& span);
  void keep_or_report(const state::SpanInfo& span, Result<LoadedRegion> region);

  JobContext& context_;
  FailingObjects& failing_;
  Counter bytes_read_;
  RegionLoader loader_;
  std::unordered_map<RegionKey, LoadedRegion, RegionKeyHash> loaded_;
  std::optional<std::uint64_t> spare_bytes_;
  std::optional<Error> failure_;
  /// The last error that only a person can mend. It may concern a single object.
  std::optional<Error> refusal_;
  std::size_t refusals_ = 0;
  bool store_has_answered_ = false;
  std::size_t in_flight_ = 0;
  rt::Event slot_free_;
};

}  // namespace weir::engine
