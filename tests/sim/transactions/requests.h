// The requests of a transactional producer, as a broker's handlers pass them to the engine.
#pragma once

#include <vector>

#include "tests/sim/transactions/connections.h"

namespace weir::sim {

Question init_request(api::TransactionClaim claim, Duration time_out);
Question begin_request(api::TransactionClaim claim);
Question produce_request(api::TransactionClaim claim, std::vector<api::ProduceItem> items);
Question offset_request(api::TransactionClaim claim, api::MemberId from,
                        api::OffsetToCommit offset);
Question end_request(api::TransactionClaim claim, api::TransactionState outcome);

}  // namespace weir::sim
