// Rebalancer: moves groups of the consumer protocol towards their next assignment.
//
// When a group needs a new assignment, one task per group computes it, at most once per assignment
// interval, and offers it guarded by the group's epoch. Several brokers may compute for one group:
// one is accepted, and the others start over. A member that does not follow in time is fenced, and
// a group with only classic members left becomes a classic group.
//
// Its tasks end with `stop` and `join`. Tests: consumer_groups_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <utility>

#include "api/consumer_groups.h"
#include "engine/groups/group_parts.h"
#include "rt/event.h"
#include "rt/scope.h"

namespace weir::engine {

inline constexpr const char* kAssignmentTooLarge =
    "the group's assignment does not fit into one entry of the log; subscribe to fewer topics, use "
    "fewer different expressions, or split the group";

class Rebalancer {
 public:
  explicit Rebalancer(GroupParts parts) : parts_(parts), changed_(parts.loop), scope_(parts.loop) {}

  /// Remembers the settings that the latest request for this group brought.
  void note_settings(const std::string& group, const api::ConsumerGroupSettings& settings);
  bool needs_assignment(const std::string& group) {
    return needs_assignment(group, work_of(group));
  }
  /// Whether the assignment that the group needs now does not fit into a log entry.
  bool is_too_large(const std::string& group) const;
  /// Starts a downgrade or an assignment if the group needs one, and does not wait for it.
  void rebalance_if_due(const std::string& group);

  /// Says what moves a waiting member to the new epoch.
  enum class Advance : std::uint8_t { with_assignment, by_own_command };
  /// Starts an assignment and waits for it a short time. Returns false if the wait ended while the
  /// assignment may still move the member.
  rt::Task<bool> assign_and_wait(std::string group, std::string member, Advance advance,
                                 MonoTime deadline);
  /// Removes a member whose rebalance time-out has passed. Returns whether it was removed.
  rt::Task<bool> fence_if_late(std::string group, std::string member, MonoTime deadline);

  void on_folded(const state::EntryView& entry);
  /// The follower starts anew from a snapshot, in which any topic may have changed.
  void reloaded();
  void stop();
  rt::Task<void> join() { return scope_.join(); }

 private:
  /// What this broker remembers of one group.
  struct Work {
    /// The settings are unknown until a member of the consumer protocol sends a request.
    std::optional<api::ConsumerGroupSettings> settings;
    /// The assignment was last found up to date at this `topics_version_`.
    std::uint64_t checked = 0;
    /// The assignment for this group epoch and `topics_version_` fits into no entry.
    std::optional<std::pair<std::int32_t, std::uint64_t>> too_large;
    bool assigning = false;
    bool downgrading = false;
    MonoTime last_assigned{};
    /// The next assignment moves these members on; their heartbeats wait for it.
    std::set<std::string> waiting;
    /// These wait, too, and the assignment that is on its way to the log names them.
    std::set<std::string> named;
    /// Maps a member to the epoch and time at which it was first asked to give something up.
    std::unordered_map<std::string, std::pair<std::int32_t, MonoTime>> late;
  };

  Work& work_of(const std::string& group);
  bool needs_assignment(const std::string& group, const Work& work) const;
  void start_assigning(const std::string& group, Work& work);
  rt::Task<void> assign(std::string group);
  void maybe_downgrade(const std::string& group, Work& work);
  rt::Task<void> downgrade(std::string group, std::int32_t epoch);

  GroupParts parts_;
  std::unordered_map<std::string, Work> works_;
  /// Rises with each command that changes topics.
  std::uint64_t topics_version_ = 1;
  bool stopping_ = false;
  rt::Event changed_;
  rt::Scope scope_;
};

}  // namespace weir::engine
