// GroupClient: the coordinator of one consumer group.
//
// Tests: group_test.cc.
#pragma once

#include <string>

#include "client/coordinator.h"

namespace weir::client {

class GroupClient : public Coordinator {
 public:
  GroupClient(Cluster& cluster, std::string group)
      : Coordinator(cluster, Kind::group, std::move(group)) {}

  const std::string& group() const { return key(); }
};

}  // namespace weir::client
