// LogWaste: how far the log should be truncated soon, however few entries that is.
//
// Small flushes travel inside log entries, and their bytes stay there when the records are merged
// or deleted. So whenever retention, DeleteRecords or the deletion of a topic ends records, all
// entries up to the last one with records should go; likewise when merges have copied many bytes.
// A cluster in which neither happens asks for nothing.
// Tested in truncation_job_test.cc.
#pragma once

#include <cstdint>

#include "engine/jobs/disk_space.h"
#include "engine/log/follower.h"

namespace weir::engine {

class LogWaste {
 public:
  LogWaste(const Follower& follower, const DiskSpace& space) : follower_(follower), space_(space) {}
  void on_folded(const state::EntryView& entry);

  /// Entries below this position may hold records that have expired or were deleted.
  Position ended_below() const { return ended_below_; }
  /// Entries below this position hold ended records, or enough dead bytes to be worth removing.
  Position wanted_floor() const { return wanted_floor_; }

 private:
  const Follower& follower_;
  const DiskSpace& space_;
  Position next_;
  /// The position after the last entry that holds records.
  Position records_end_;
  Position ended_below_;
  Position wanted_floor_;
  std::uint64_t live_bytes_ = 0;
  /// The inline bytes that have died since `wanted_floor_` was last set.
  std::uint64_t dead_bytes_ = 0;
};

}  // namespace weir::engine
