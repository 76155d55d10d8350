// What members of the classic protocol in a consumer group are given; for the engine.
//
// Tests: snapshot/loader_test.cc and consumer_groups_golden_test.cc.
#pragma once

#include "base/bytes.h"
#include "state/consumer_groups/member.h"

namespace weir::state {

/// Encodes the member's partitions for the answer to a SyncGroup.
SharedBytes classic_assignment(const api::Catalog& topics, const ConsumerMember& member);

}  // namespace weir::state
