// GroupApi: the members of groups of the classic protocol, as `broker` sees them.
//
// Any broker serves any group. Changes are commands, and what is refused was refused by the fold or
// after a barrier. `join` and `sync` park until the fold has their answer. Kafka's types and codes
// do not appear here.
//
// Tests: engine/groups/classic_groups_test.cc.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "api/catalog.h"
#include "api/group_values.h"
#include "api/outcome.h"
#include "base/bytes.h"
#include "base/ids.h"
#include "base/result.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

struct JoinRequest {
  std::string group;
  /// A new member leaves its id empty.
  std::string member;
  /// If the join makes a new member, it gets this id.
  std::string new_member;
  std::optional<std::string> instance;
  bool require_known_member = false;
  std::string client_id;
  std::string client_host;
  std::int32_t session_timeout_ms = 0;
  std::int32_t rebalance_timeout_ms = 0;
  std::string protocol_type;
  std::vector<OfferedProtocol> protocols;
  std::int32_t group_size_max = 0;
  std::int32_t initial_delay_ms = 0;
};

struct JoinedMember {
  std::string id;
  std::optional<std::string> instance;
  SharedBytes metadata;
};

struct JoinAnswer : Outcome {
  /// The member's id is set even if it must join again with it.
  std::string member;
  bool member_id_required = false;
  std::int32_t generation = -1;
  std::string protocol_type;
  std::string protocol_name;
  std::string leader;
  /// Tells a leader that the group goes on as it was, so it need not assign anew.
  bool skip_assignment = false;
  /// Only the leader is told the members.
  std::vector<JoinedMember> members;
};

/// Names the sender of a request. With a negative generation, the sender is not a member.
struct MemberId {
  std::string group;
  std::string member;
  std::optional<std::string> instance;
  std::int32_t generation = -1;
};

struct SyncRequest {
  MemberId from;
  std::optional<std::string> protocol_type;
  std::optional<std::string> protocol_name;
  std::vector<std::pair<std::string, SharedBytes>> assignments;
};

struct SyncAnswer : Outcome {
  std::string protocol_type;
  std::string protocol_name;
  SharedBytes assignment;
};

struct LeavingId {
  std::string member;
  std::optional<std::string> instance;
};

class GroupApi {
 public:
  virtual ~GroupApi() = default;

  /// In `join` and `sync`, `cancelled` works as in Engine::fetch.
  virtual rt::Task<JoinAnswer> join(JoinRequest request, MonoTime deadline,
                                    const bool* cancelled) = 0;
  virtual rt::Task<SyncAnswer> sync(SyncRequest request, MonoTime deadline,
                                    const bool* cancelled) = 0;
  /// Costs no request to the store unless it has to refuse.
  virtual rt::Task<Outcome> heartbeat(MemberId from, MonoTime deadline) = 0;
  /// Removes the members, and returns one outcome for each.
  virtual rt::Task<std::vector<Outcome>> leave(std::string group, std::vector<LeavingId> members,
                                               MonoTime deadline) = 0;
};

}  // namespace weir::api
