// The rules of the classic protocol, as the fold applies them.
//
//   empty ──join──► preparing ──all joined, or EndPhase──► completing ──leader synced──► stable
//     ▲                ▲                                       │                            │
//     └─ last one gone ┴────────── join, leave, expiry ◄───────┴────────────────────────────┘
//
// Apache Kafka's state machine with one difference: what timers do there comes here as a command
// (EndPhase, ExpireMembers) that names generation and phase, or the last sign of life, and is
// refused when they are no longer so. A member counts as joined from the fold of its JoinGroup.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "state/fold.h"
#include "state/groups/group.h"
#include "state/tables.h"

namespace weir::state {

/// What became of a JoinGroup. The value of its item is generation * 4 + result: the generation
/// that its answer is about, which for `waits` may be still to come.
enum class JoinResult : std::int8_t {
  waits = 0,               // it has joined; the answer is the next generation
  current = 1,             // nothing changed for it: the present generation is its answer
  member_id_required = 2,  // it is pending; its id is `new_member_id`
  replaced = 3,            // as current, for a static member that took its predecessor's place
};

inline std::int64_t join_value(JoinResult result, std::int32_t generation) {
  return std::int64_t{generation} * 4 + static_cast<std::int64_t>(result);
}
inline JoinResult join_result(std::int64_t value) { return static_cast<JoinResult>(value & 3); }
inline std::int32_t join_generation(std::int64_t value) {
  return static_cast<std::int32_t>(value >> 2);
}
/// Returns the following generation, which wraps around to 1.
std::int32_t next_generation(std::int32_t generation);

/// Begins a rebalance, unless one is being prepared; then ends that if everybody has joined.
void rebalance(FoldContext& context, Slot group, std::int32_t initial_delay_ms = 0);
/// Ends the join phase of a rebalance. Members that have not joined are removed unless static.
void complete_join(FoldContext& context, Slot group);
/// Ends the join phase if everybody has joined and no initial delay is running.
void maybe_complete_join(FoldContext& context, Slot group);
/// Removes a member and, if it was the leader, picks another. The caller then lets the group react
/// with `rebalance_after_removal`.
void drop_member(FoldContext& context, Slot member);
/// Begins a rebalance after members were removed, or lets the one that waited for them go on.
void rebalance_after_removal(FoldContext& context, Slot group);

/// The identity that a request claims. An instance id, if given, must belong to that member.
struct MemberClaim {
  Slot group = kNoSlot;
  std::string_view id;
  const std::optional<std::string>& instance;
};
struct ClaimedMember {
  api::Refusal refusal = api::Refusal::none;
  Slot member = kNoSlot;
};
ClaimedMember find_claimed(const GroupTable& groups, const MemberClaim& claim);

/// Checks the member and then the generation of a heartbeat, sync or commit, as the fold would now.
/// The claim's group is kNoSlot if it does not exist.
api::Refusal check_member(const GroupTable& groups, const MemberClaim& claim,
                          std::int32_t generation);

/// Whether a joining member has the group's protocol type and a protocol that all members offer.
bool shares_protocol(const Group& group, std::string_view type,
                     const std::vector<std::string_view>& offered);
/// The protocol that most members like best among those that all offer.
std::string chosen_protocol(const GroupTable& groups, const Group& group);
/// Returns the topics that the members subscribe to; none unless the protocol type is "consumer".
std::set<std::string, std::less<>> topics_read(const GroupTable& groups, const Group& group);

}  // namespace weir::state
