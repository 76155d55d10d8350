// GroupLiveness: signs of life of the members of groups of every kind, and the expiry of those that
// give none.
//
// The state knows no time. Each broker notes whom it has heard (a heartbeat, a parked request) and
// writes vouchers: each member at a third of its own session time-out after its last sign in the
// log, all in one command. Silence is measured here, since the last sign was folded or heard;
// ExpireMembers names that sign by its position, so a newer one defeats it. A broker that is alone
// writes no vouchers: nobody else would read them. When another one joins it writes them at once,
// and the other begins to measure with its own start.
//
// An outage of the store does not count as silence (group_clock.h), with one exception: a member
// that talked to this broker, stopped during the outage, and now holds up a rebalance. Its client
// has most likely come back under another id. Its session counts from its last request, however
// late the commands that were written for it have landed.
//
// Costs: a heartbeat is a look-up. A group is looked at when something may be due in it.
//
// Tests: classic_groups_test.cc, groups_faults_test.cc, groups_outage_test.cc.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/log.h"
#include "base/metrics.h"
#include "engine/groups/group_clock.h"
#include "engine/log/follower.h"
#include "engine/log/proposer.h"
#include "engine/members/membership.h"
#include "state/groups/group_table.h"

namespace weir::engine {

class GroupLiveness {
 public:
  struct Parts {
    rt::Loop& loop;
    Follower& follower;
    Proposer& proposer;
    const Membership& membership;
    GroupClock& clock;
    Logger& logger;
    Metrics& metrics;
  };
  explicit GroupLiveness(Parts parts);

  /// A request of this member has arrived.
  void heard(std::string_view group, std::string_view member);
  /// A member is alive while a request of it is parked here. Each `park` needs one `unpark`.
  void park(const std::string& group, const std::string& member);
  void unpark(const std::string& group, const std::string& member);
  /// Returns the member's session time-out, or nothing if it is not a member.
  std::optional<Duration> session_timeout(std::string_view group, std::string_view member);

  /// Notes who wrote the entry. It must be called before `on_changed` for the same entry.
  void on_folded(const state::EntryView& entry);
  void on_changed(const state::ChangedGroups& changed);
  /// Vouches, and proposes expiries, as far as they are due.
  rt::Task<void> vouch_and_expire();
  /// Proposes the expiry of whoever is silent in these groups, so that what is proposed next meets
  /// them as of now and not as of the last look at the time.
  rt::Task<void> expire_silent(std::vector<std::string> groups);
  /// Returns when the next voucher or expiry may be due, by the loop's clock.
  MonoTime next_due() const;

 private:
  struct Watch {
    Position sign;
    /// When the sign was folded, and when the member was last heard here, by the group clock.
    MonoTime sign_seen;
    MonoTime heard;
    /// Its last request here, by the loop's clock; nothing once another broker has spoken for it.
    std::optional<MonoTime> asked;
    Duration timeout{};
    MonoTime quiet_until;
    Position vouched;
    MonoTime vouched_at;
    std::uint32_t parked = 0;
  };
  struct Watched {
    std::map<std::string, Watch, std::less<>> members;
    MonoTime due;
  };
  struct Suspect {
    std::string group;
    std::string member;
    Position sign;
  };
  using Groups = std::map<std::string, Watched, std::less<>>;

  void refresh_group(const std::string& group);
  void refresh_all();
  void watch(Watched& group, const std::string& id, Position sign, Duration timeout,
             std::set<std::string_view>& seen);
  Watch* find(std::string_view group, std::string_view member);
  void schedule(Groups::iterator at, MonoTime due);
  void notice_peers();
  MonoTime last_life(const Watch& watch) const;
  /// Its voucher for the present sign is on its way.
  bool is_vouched(const Watch& watch) const;
  void note_sign(Watch& watch, Position sign) const;
  bool outage_is_recent() const;
  bool unheard_since_outage(const Watch& watch) const;
  bool is_silent(const std::string& group, const std::string& member, const Watch& watch,
                 bool preferred) const;
  rt::Task<bool> prove_silence();
  /// Looks at one group whose time has come; says when to look again.
  MonoTime visit(const std::string& id, Watched& group, std::vector<Suspect>& vouched,
                 std::vector<Suspect>& silent);
  rt::Task<void> expire_after_proof(std::vector<Suspect> silent);
  void vouch(const std::vector<Suspect>& members);
  void expire(const std::vector<Suspect>& members);

  Parts parts_;
  Groups groups_;
  std::set<std::pair<MonoTime, std::string_view>> due_;
  /// Silence counts only since this broker last gained or lost its peers.
  bool alone_ = true;
  MonoTime peers_since_;
  Incarnation incarnation_;
  bool folding_own_entry_ = false;
  bool in_outage_ = false;
  Counter& vouchers_;
  Counter& expired_;
};

}  // namespace weir::engine
