// GroupDirectoryApi: lists, describes and deletes groups.
//
// Every answer includes all that was committed before the call.
// Tests: engine/groups/committed_offsets_test.cc.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/group_values.h"
#include "api/outcome.h"
#include "base/bytes.h"
#include "base/result.h"
#include "base/time.h"
#include "rt/task.h"

namespace weir::api {

struct GroupListing {
  std::string group;
  GroupKind kind = GroupKind::classic;
  std::string protocol_type;
  /// The state has Kafka's name: Empty, PreparingRebalance, CompletingRebalance or Stable. A
  /// consumer group can also be Assigning or Reconciling.
  std::string state;
};

struct DescribedMember {
  std::string id;
  std::optional<std::string> instance;
  std::string client_id;
  std::string client_host;
  SharedBytes metadata;
  SharedBytes assignment;
};

struct DescribedGroup : Outcome {
  GroupListing listing;
  std::string protocol_name;
  std::vector<DescribedMember> members;
};

class GroupDirectoryApi {
 public:
  virtual ~GroupDirectoryApi() = default;

  virtual rt::Task<std::vector<Outcome>> delete_groups(std::vector<std::string> groups,
                                                       MonoTime deadline) = 0;
  /// Describes classic groups. A consumer group is `group_not_found`, like an unknown one.
  virtual rt::Task<std::vector<DescribedGroup>> describe_groups(std::vector<std::string> groups,
                                                                MonoTime deadline) = 0;
  virtual rt::Task<Result<std::vector<GroupListing>>> list_groups(MonoTime deadline) = 0;
};

}  // namespace weir::api
