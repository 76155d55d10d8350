// RewriteChoice: the segments whose living rest a round of merging moves, so that they can go.
//
// Those that are more than half dead always pay. Others go only to be rid of records that retention
// or a deletion has ended, and one small topic may have some in every segment of the store: of
// these, one merged segment's worth is taken in each `merge_after`, in turns.
// Tested in maintenance_test.cc and truncation_job_test.cc.
#pragma once

#include <cstdint>
#include <map>
#include <unordered_set>

#include "engine/maintenance/job_context.h"
#include "engine/segment/region_key.h"

namespace weir::engine {

class RewriteChoice {
 public:
  explicit RewriteChoice(JobContext& context) : context_(context) {}

  /// Chooses anew, whole segments with at most `bytes_max` alive. Returns their live bytes.
  rt::Task<std::uint64_t> choose(std::uint64_t bytes_max);
  bool has(const state::ObjectRef& object) const {
    return !chosen_.empty() && chosen_.contains(RegionKey::of(object, 0));
  }

 private:
  using Candidates = std::multimap<std::uint64_t, state::SegmentInfo>;
  void take(const state::SegmentInfo& segment);
  void take_in_turn(const Candidates& in_order);

  JobContext& context_;
  std::unordered_set<RegionKey, RegionKeyHash> chosen_;
  std::uint64_t bytes_left_ = 0;
  /// Number of the segment with which the next turn begins, and when.
  std::uint64_t turn_from_ = 0;
  MonoTime turn_at_{};
};

}  // namespace weir::engine
