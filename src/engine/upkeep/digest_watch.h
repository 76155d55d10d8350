// DigestWatch: compares this broker's state with the snapshots that are noted in the log.
//
// Each note names the digest of the state that it holds. A broker that computed another one votes;
// once there is a vote about a snapshot, all others vote as well. Whoever differs from two others
// that agree is wrong, and stops serving; with fewer votes nobody can tell, all deletion stops
// (destruction_guard.h) and everybody says so in its log.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "engine/jobs/job.h"

namespace weir::engine {

class DigestWatch {
 public:
  explicit DigestWatch(CoreJobContext& context);
  void on_folded(const state::EntryView& entry);
  /// This broker computed the digest that was noted, and nobody disputes it. Known for snapshots
  /// that were noted since this broker started.
  bool verified(const state::NotedSnapshot& noted) const;
  std::vector<state::NotedSnapshot> verified_newest_first() const;

 private:
  void vote_and_tally(const state::NotedSnapshot& noted);

  CoreJobContext& context_;
  /// Snapshots about which this broker has voted, by position.
  std::map<Position, bool> voted_;
  /// Digests are forgotten after a few thousand entries, so agreement is noted when it is seen.
  std::set<Position> agreed_;
  Gauge& disputed_;
};

}  // namespace weir::engine
