// GroupTimers: ends the phases of classic groups that would otherwise wait for ever.
//
// Every broker measures every phase by its own clock since it folded its beginning, and proposes
// EndPhase, which names generation and phase and so cannot end another one. The preferred broker
// acts first. Times: a rebalance may take the greatest rebalance time-out of its members; the first
// one of an empty group waits for `initial_delay_ms` and again as long as members keep coming.
//
// Costs: phases are ordered by when they are due, so a look at the time costs as much as is due,
// whatever the number of groups.
//
// Tests: classic_groups_test.cc, groups_pace_test.cc.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "engine/groups/group_clock.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "state/groups/group_table.h"

namespace weir::engine {

class GroupTimers {
 public:
  struct Parts {
    rt::Loop& loop;
    Follower& follower;
    Proposer& proposer;
    const GroupClock& clock;
  };
  explicit GroupTimers(Parts parts) : parts_(parts) {}

  void on_changed(const state::ChangedGroups& changed);
  rt::Task<void> end_due_phases();
  /// Returns when the next phase runs out, by the loop's clock.
  MonoTime next_due() const;

 private:
  /// One phase of one group, from when we folded its beginning.
  struct Phase {
    std::int32_t generation = 0;
    state::GroupPhase phase = state::GroupPhase::empty;
    Position since;
    MonoTime due;
    /// A first rebalance is extended, by at most `remaining`, while it has more members than this.
    std::uint32_t members = 0;
    Duration remaining{};
  };
  using Phases = std::map<std::string, Phase, std::less<>>;
  void refresh_group(const std::string& id);
  void begin(const state::Group& group, Phase& phase) const;
  void schedule(Phases::iterator at, MonoTime due);
  Phases::iterator erase(Phases::iterator at);
  /// Handles a phase whose time has come, and adds it to `over` if it must be ended.
  void visit(Phases::iterator at, std::vector<std::pair<std::string, Phase>>& over);
  bool all_have_synced(const state::Group& group, const Phase& phase) const;
  /// Returns by how much the phase is extended; zero if it is over.
  Duration more_time(const state::Group& group, Phase& phase) const;
  Duration longest_rebalance(const state::Group& group) const;
  void propose(const std::string& id, const Phase& phase);

  Parts parts_;
  Phases phases_;
  /// Orders the phases by when they are due. The names point into `phases_`.
  std::set<std::pair<MonoTime, std::string_view>> due_;
};

}  // namespace weir::engine
