// Computes what a heartbeat or a join would do to a group, without changing anything.
//
// The same pure function answers the broker that received the heartbeat (is there anything to
// write at all?) and the fold (what is written), so that a steady group costs no log entry and the
// fold has the last word. Rules of Apache Kafka 4.4 (KIP-848; epoch 0 may always rejoin).
//
// Tests: consumer_groups_test.cc and random_groups_test.cc.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "api/refusal.h"
#include "state/consumer_groups/consumer_group.h"

namespace weir::state {

namespace command {
struct ConsumerGroupHeartbeat;
}

/// Looks up the name of a topic, which is empty for an unknown id.
using TopicNameOf = std::function<std::string_view(const TopicId&)>;

struct HeartbeatEffect {
  api::Refusal refusal = api::Refusal::none;
  /// The member as the heartbeat leaves it; absent if the group does not change.
  std::optional<ConsumerMember> member;
  /// The id of the static member that is replaced; empty if none is.
  std::string replaces;
  /// Whether the group epoch rises.
  bool bumps = false;
};

/// Computes what the heartbeat would change. `classic` is set if it stands for a JoinGroup of the
/// classic protocol, and null otherwise.
HeartbeatEffect effect_of_heartbeat(const ConsumerGroup& group,
                                    const command::ConsumerGroupHeartbeat& heartbeat,
                                    const ClassicMemberPart* classic, const TopicNameOf& name_of);

/// Returns the guard of a join: the position of its member's last sign of life, or 0 if the member
/// is unknown.
Position sign_for_join(const ConsumerGroup* group, const command::ConsumerGroupHeartbeat& join);

/// The member that sent a request, or the reason to refuse it. A request that gives an instance id
/// may leave the member id empty.
struct ClaimedConsumer {
  api::Refusal refusal = api::Refusal::none;
  const ConsumerMember* member = nullptr;
};
ClaimedConsumer find_claimed(const ConsumerGroup& group, std::string_view id,
                             const std::optional<std::string>& instance);

/// Returns the answer to a classic member's Heartbeat, or with `syncs` to its SyncGroup. The member
/// is told to join again while the group has a newer assignment for it.
api::Refusal check_classic_member(const ConsumerGroup& group, const ClaimedConsumer& claimed,
                                  std::int32_t generation, bool syncs);

/// Moves `member` one step towards its target. True if that changed it.
bool advance(const ConsumerGroup& group, ConsumerMember& member, const api::PartitionList* owned,
             bool subscription_changed, const TopicNameOf& name_of);

/// Checks that a member may commit or fetch offsets at this epoch. A commit names its partition,
/// and is then accepted at any epoch since the member was given that partition.
api::Refusal check_member_epoch(const ConsumerGroup& group, std::string_view id,
                                const std::optional<std::string>& instance, std::int32_t epoch,
                                const api::PartitionRef* committed);

}  // namespace weir::state
