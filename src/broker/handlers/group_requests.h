// What the handlers of groups share: who asks, which topics are meant, which error is said.
// Tests: groups_test.cc, group_offsets_test.cc.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "api/groups.h"
#include "broker/access/check_group.h"
#include "broker/access/resolve.h"
#include "broker/broker.h"
#include "broker/error_map.h"
#include "broker/limits.h"
#include "broker/request_context.h"

namespace weir::broker::handlers {

KafkaError error_of(const RequestContext& context, const api::Outcome& outcome);
/// Logs why a request was too large, for APIs whose answers have no place for a message.
void log_if_too_large(const Broker& broker, const RequestContext& context,
                      const api::Outcome& outcome);

/// Returns the client's address in the form that DescribeGroups shows.
std::string client_host_of(const RequestContext& context);
/// Makes a member id from the member's instance id or client id, and a UUID.
std::string new_member_id(Broker& broker, const RequestContext& context,
                          const std::optional<std::string>& instance);

/// A partition that a request names, and what it is called here.
struct AskedPartition {
  api::PartitionRef at;
  KafkaError error = KafkaError::none;
};
/// Looks up all partitions, in the order of `names`. The result may be kept across a suspension.
std::vector<std::vector<AskedPartition>> find_partitions(const TopicView& topics,
                                                         const Names& names);

}  // namespace weir::broker::handlers
