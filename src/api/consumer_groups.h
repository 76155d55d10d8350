// ConsumerGroupApi: groups of the consumer protocol (KIP-848), as `broker` sees them.
//
// Any broker serves any member. A heartbeat that changes nothing costs no request to the store;
// what is refused was refused by the fold or after a barrier. Kafka's types and codes do not appear
// here.
//
// Tests: engine/groups/consumer_groups_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/groups.h"
#include "api/outcome.h"
#include "base/result.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

/// The settings of a group that a request is served by; the broker reads them from its
/// configuration and the group's own.
struct ConsumerGroupSettings {
  std::int32_t session_timeout_ms = 45'000;
  /// Least time between two assignments.
  std::int32_t assignment_interval_ms = 1'000;
  std::int32_t members_max = 0x7fffffff;
  /// This assignor is used if no member asks for one.
  std::string default_assignor = "uniform";
  bool may_upgrade = true;
  bool may_downgrade = true;
};

struct ConsumerHeartbeat {
  std::string group;
  std::string member;
  /// The broker made the id up, and the client learns it only from a successful answer.
  bool member_is_drawn = false;
  /// A heartbeat with epoch 0 joins the group.
  std::int32_t epoch = 0;
  std::optional<std::string> instance;
  std::optional<std::string> rack;
  std::string client_id;
  std::string client_host;
  /// A time-out of -1 keeps the one that the member sent before.
  std::int32_t rebalance_timeout_ms = -1;
  std::optional<std::vector<std::string>> topics;
  std::optional<std::string> regex;
  std::optional<std::string> assignor;
  /// What the member holds, if it says so.
  std::optional<std::vector<PartitionRef>> owned;
  ConsumerGroupSettings settings;

  /// Whether the member has sent all its fields, and so expects its whole assignment back.
  bool full() const {
    return epoch == 0 || (rebalance_timeout_ms >= 0 && owned && (topics || regex));
  }
};

struct ConsumerHeartbeatAnswer : Outcome {
  std::int32_t epoch = 0;
  /// The assignment is left out if the member knows it already.
  std::optional<PartitionList> assignment;
};

struct ConsumerMemberDescription {
  std::string id;
  std::optional<std::string> instance;
  std::optional<std::string> rack;
  std::int32_t epoch = 0;
  std::string client_id;
  std::string client_host;
  std::vector<std::string> topics;
  std::optional<std::string> regex;
  PartitionList assigned;
  PartitionList target;
  bool classic = false;
};

struct ConsumerGroupDescription : Outcome {
  std::string group;
  /// Kafka's name of the state: Empty, Assigning, Reconciling, Stable.
  std::string state;
  std::int32_t epoch = 0;
  std::int32_t target_epoch = 0;
  std::string assignor;
  std::vector<ConsumerMemberDescription> members;
};

class ConsumerGroupApi {
 public:
  virtual ~ConsumerGroupApi() = default;

  /// Waits, a short time, for the assignment that the heartbeat calls for.
  virtual rt::Task<ConsumerHeartbeatAnswer> heartbeat(ConsumerHeartbeat request,
                                                      MonoTime deadline) = 0;
  /// Removes a member. A static member that leaves as `temporary` keeps its partitions.
  virtual rt::Task<Outcome> leave(MemberId member, bool temporary, ConsumerGroupSettings settings,
                                  MonoTime deadline) = 0;
  /// Describes the groups after a barrier. A classic group is `group_not_found`.
  virtual rt::Task<std::vector<ConsumerGroupDescription>> describe(std::vector<std::string> groups,
                                                                   std::string default_assignor,
                                                                   MonoTime deadline) = 0;
  /// Says in a sentence why an expression cannot be subscribed to; empty if it can.
  virtual std::string regex_problem(const std::string& regex) const = 0;
};

}  // namespace weir::api
