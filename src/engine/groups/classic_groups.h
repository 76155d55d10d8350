// ClassicGroups: serves the members of groups of the classic protocol.
//
// What changes a group is proposed as a command; what a client is told comes from the fold: from
// the outcome of its own command, or from the state as the fold left it. A JoinGroup or SyncGroup
// that has to wait is parked under its group and looked at after each fold that changed the group,
// so it is answered wherever it waits. Parked members count as alive. Heartbeats are answered from
// the state as it is here; a refusal is said after a barrier only.
//
// A client that was told of a failure has gone on, so its command is taken back
// (group_proposals.h), and a member whose id nobody was told leaves again.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/groups.h"
#include "engine/groups/group_parts.h"
#include "engine/groups/mixed_groups.h"
#include "rt/event.h"

namespace weir::engine {

class ClassicGroups final : public api::GroupApi {
 public:
  ClassicGroups(GroupParts parts, Rebalancer& rebalancer)
      : parts_(parts), mixed_(parts, rebalancer) {}

  rt::Task<api::JoinAnswer> join(api::JoinRequest request, MonoTime deadline,
                                 const bool* cancelled) override;
  rt::Task<api::SyncAnswer> sync(api::SyncRequest request, MonoTime deadline,
                                 const bool* cancelled) override;
  rt::Task<api::Outcome> heartbeat(api::MemberId from, MonoTime deadline) override;
  rt::Task<std::vector<api::Outcome>> leave(std::string group, std::vector<api::LeavingId> members,
                                            MonoTime deadline) override;

  /// Wakes the requests that are parked under these groups.
  void on_changed(const state::ChangedGroups& changed);
  /// Lets parked requests check their `cancelled` flag.
  void wake_all();
  std::size_t parked() const { return waiters_.size(); }
  /// Ends all parked requests.
  void stop();

 private:
  struct Parking;
  /// Waits until the group changes. Returns false if the request must end; `parking` says why.
  rt::Task<bool> wait(Parking& parking);

  rt::Task<api::JoinAnswer> join_and_wait(api::JoinRequest request, MonoTime deadline,
                                          const bool* cancelled);
  const state::State& state() const { return parts_.state(); }
  bool is_consumer_group(const std::string& id) const {
    return parts_.consumer_group(id) != nullptr;
  }
  /// These two fill in `answer`, or return false if the request has to wait longer.
  bool try_answer_join(const api::JoinRequest& request, const std::string& member,
                       std::int32_t generation, api::JoinAnswer& answer) const;
  bool try_answer_sync(const api::MemberId& from, api::SyncAnswer& answer) const;
  void fill_join_answer(const state::Group& group, const state::GroupMember& member,
                        api::JoinAnswer& answer) const;
  api::Refusal check_heartbeat(const api::MemberId& from) const;
  api::Refusal refusal_for_absent(std::string_view group,
                                  const std::optional<std::string>& instance) const;

  GroupParts parts_;
  MixedGroups mixed_;
  /// Each parked request has one event here, under the id of its group.
  std::multimap<std::string, rt::Event*, std::less<>> waiters_;
  bool stopping_ = false;
};

}  // namespace weir::engine
