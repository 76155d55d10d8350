// SnapshotKeeper: nothing older goes before something newer was loaded.
//
// A digest that all brokers agree on says nothing about the bytes in the store, nor that the loader
// takes them. So each noted snapshot is read back and loaded, as a starting broker would, before
// the log or an older snapshot is given up for it.
//
// Memory: one snapshot and the state that it holds, on the pool and never beside a pass of a merge.
// Tested in truncation_job_test.cc.
#pragma once

#include <map>
#include <vector>

#include "engine/jobs/job.h"
#include "engine/upkeep/digest_watch.h"

namespace weir::engine {

class SnapshotKeeper {
 public:
  SnapshotKeeper(CoreJobContext& context, const DigestWatch& digests);

  /// How far the floor could rise if the snapshots that were not tried yet load. No request.
  Position possible_floor() const;
  /// Returns the position after the second-newest verified snapshot that loads, or 0 if there is
  /// none. Fails if the store does.
  rt::Task<Result<Position>> proven_floor();
  /// Removes what is older than both the three newest noted snapshots and the two newest that load.
  rt::Task<Result<void>> remove_old();
  /// Whether the two newest do not load, so that another one would hardly help.
  bool keeps_failing() const;

 private:
  using Snapshots = std::vector<state::NotedSnapshot>;
  bool has_failed(const state::NotedSnapshot& noted) const;
  /// Returns the position after the second of `newest_first` that loads, or 0.
  rt::Task<Result<Position>> behind_second_good(Snapshots newest_first);
  rt::Task<Result<bool>> is_good(state::NotedSnapshot noted);
  /// Loads a snapshot. The errors not_found and corrupt mean that it is unusable.
  rt::Task<Result<void>> load(state::NotedSnapshot noted);
  rt::Task<Result<void>> check_presence(state::NotedSnapshot noted);

  CoreJobContext& context_;
  const DigestWatch& digests_;
  /// Whether each snapshot that was tried and is still noted did load, by position.
  std::map<Position, bool> tried_;
  /// The position of the note after which old snapshots were last removed.
  Position tidied_at_;
  Counter& unusable_;
};

}  // namespace weir::engine
