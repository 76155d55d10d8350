// OffsetExpiry: proposes to forget offsets that nobody has used for `offsets.retention.minutes`,
// and groups that have nothing left.
//
// As in Kafka: offsets of a group without members, from when it became empty (of one that only
// stores offsets: from each commit); of a group with members, those of topics that no member reads.
// The fold refuses what was committed again, or where members came, meanwhile.
//
// No single wall clock makes anything old. Either this broker has seen the retention pass on its
// monotonic clock, or all wall clocks agree: the cluster's and this broker's about the present, the
// cluster's and the writer's about the past. After a jump of its own only the first way is left.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "base/log.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "engine/options.h"
#include "state/groups/group_table.h"

namespace weir::engine {

class OffsetExpiry {
 public:
  struct Parts {
    rt::Loop& loop;
    Follower& follower;
    Proposer& proposer;
    Logger& logger;
  };
  OffsetExpiry(Parts parts, const Options& options);

  void on_changed(const state::ChangedGroups& changed);
  /// Proposes to forget old offsets and empty groups, at most once per check interval.
  rt::Task<void> expire_if_due();
  MonoTime next_due() const { return due_; }

 private:
  struct Old {
    api::PartitionRef at;
    std::uint64_t committed_at = 0;
  };
  bool clock_is_sane() const;
  void update_cutoffs();
  /// Whether the retention has passed for something folded at `at` and stamped with `wall_ms`.
  bool is_old(Position at, std::int64_t wall_ms) const;
  bool is_long_empty(const state::Group& group) const;
  std::vector<Old> old_offsets(const state::Group& group) const;

  Parts parts_;
  const Options& options_;
  MonoTime due_;
  MonoTime started_;
  WallMillis started_wall_;
  /// When this broker had folded all before a position, over the last retention time.
  std::deque<std::pair<MonoTime, Position>> seen_;
  Position old_before_;
  std::int64_t old_until_ms_ = 0;
  /// Where consumer groups lost their last member, which a state of feature level 1 does not say.
  std::map<std::string, Position, std::less<>> emptied_;
};

}  // namespace weir::engine
