// What Produce does for transactional batches before the engine sees them.
//
// All transactional batches of a request belong to one producer and one transaction. Plain batches
// may stand beside them, and are appended even if the transaction refuses the others.
// Tests: transaction_produce_test.cc.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "broker/access/access.h"
#include "broker/handlers/produce_check.h"
#include "rt/task.h"

namespace weir::broker::handlers {

/// Refuses all parts if the request's transactional id is forbidden, or if a batch lacks one.
void check_transactional_right(const Access& access, const std::optional<std::string>& id,
                               std::vector<ProducePart>& parts);

/// Names the transaction in each good transactional part, or refuses the part. It comes before the
/// request waits for anything slow, by which time the client's next transaction might be open.
rt::Task<void> join_transaction(Broker& broker, const RequestContext& context, std::string id,
                                std::vector<ProducePart>& parts, MonoTime deadline);

}  // namespace weir::broker::handlers
