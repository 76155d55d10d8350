// ConsumerGroups: serves the members of groups of the consumer protocol (KIP-848).
//
// A heartbeat is checked against the folded state. If it changes nothing, it is answered from
// memory and only counts as a sign of life; else it becomes a command, and the fold has the last
// word. A refusal is said after a barrier or by the fold, never from a stale state. Assignments
// are the work of rebalancer.h.
#pragma once

#include <string>
#include <vector>

#include "api/consumer_groups.h"
#include "engine/groups/group_parts.h"
#include "engine/groups/rebalancer.h"
#include "engine/groups/topic_regex.h"
#include "state/commands/consumer_group_heartbeat.h"

namespace weir::engine {

class ConsumerGroups final : public api::ConsumerGroupApi {
 public:
  ConsumerGroups(GroupParts parts, Rebalancer& rebalancer)
      : parts_(parts), rebalancer_(rebalancer) {}

  rt::Task<api::ConsumerHeartbeatAnswer> heartbeat(api::ConsumerHeartbeat request,
                                                   MonoTime deadline) override;
  rt::Task<api::Outcome> leave(api::MemberId member, bool temporary,
                               api::ConsumerGroupSettings settings, MonoTime deadline) override;
  rt::Task<std::vector<api::ConsumerGroupDescription>> describe(std::vector<std::string> groups,
                                                                std::string default_assignor,
                                                                MonoTime deadline) override;
  std::string regex_problem(const std::string& regex) const override {
    return TopicRegex(regex).problem();
  }

 private:
  /// What the fold would make of a heartbeat, given the state as it is here.
  struct Prediction {
    api::Refusal refusal = api::Refusal::none;
    bool changes = false;
    /// The member reports other partitions than the state gives it: one of the two is behind.
    bool differs = false;
  };

  rt::Task<api::ConsumerHeartbeatAnswer> serve(api::ConsumerHeartbeat request, MonoTime deadline);
  Prediction predict(const state::command::ConsumerGroupHeartbeat& command) const;
  api::ConsumerHeartbeatAnswer answer(const api::ConsumerHeartbeat& request, bool changed) const;

  GroupParts parts_;
  Rebalancer& rebalancer_;
};

}  // namespace weir::engine
