// ConsumerMember: one member of a group of the consumer protocol.
//
// Plain data; the group (consumer_group.h) keeps hash, owners and indexes in step with it. A member
// that still speaks the classic protocol (an online migration) is the same thing with
// `classic` set: its epoch is what it calls its generation.
//
// Tests: consumer_groups_test.cc and random_groups_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "base/bytes.h"
#include "base/hash.h"
#include "base/ids.h"
#include "state/consumer_groups/assignment.h"

namespace weir::state {

/// Where a member stands on its way to its target. The numbers are persisted and never change.
enum class MemberState : std::uint8_t {
  stable = 0,      // it has what the target of its epoch says
  unrevoked = 1,   // it holds partitions that it must give up before its epoch may rise
  unreleased = 2,  // it waits for partitions that others still hold
};

/// A protocol that a classic member offered: opaque to the state.
struct ClassicOffer {
  std::string name;
  SharedBytes metadata;
};

/// What only a member of the classic protocol has.
struct ClassicMemberPart {
  std::vector<ClassicOffer> offers;
};

struct ConsumerMember {
  std::string id;
  std::optional<std::string> instance;
  std::optional<std::string> rack;
  std::string client_id;
  std::string client_host;
  /// The member expires after this much silence. A classic member chooses the value; for others it
  /// comes from the group's settings.
  std::int32_t session_timeout_ms = 0;
  std::int32_t rebalance_timeout_ms = -1;
  /// The subscribed topics, sorted and without duplicates.
  std::vector<std::string> topics;
  /// The regular expression that the member subscribes to; empty if it has none.
  std::string regex;
  /// The assignor that the member asked for; empty if it has no preference.
  std::string assignor;
  std::optional<ClassicMemberPart> classic;

  /// The member epoch is kAway while a static member is absent and keeps its partitions.
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = 0;
  MemberState state = MemberState::stable;
  HeldList assigned;
  /// The partitions that the member must give up but still holds.
  HeldList revoking;
  api::PartitionList target;
  /// The position of the member's last sign of life. An expiry must name it to take effect.
  Position last_sign;

  bool away() const { return epoch == kAway; }
  static constexpr std::int32_t kAway = -2;
};

/// Estimates the memory that a member takes.
std::size_t bytes_of(const ConsumerMember& member);
/// Hashes every field of the member.
Hash128 hash_of(const ConsumerMember& member);

}  // namespace weir::state
