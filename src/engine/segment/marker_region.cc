#include "engine/segment/marker_region.h"

#include <utility>

#include "record/marker.h"
#include "state/transactions/transaction_table.h"

namespace weir::engine {

Buffer marker_of(const state::command::EndTransaction& command, WallMillis timestamp) {
  // Only the first protocol keeps its epoch. The new one fences the old one for every reader.
  const int raise = command.ended_by == std::to_underlying(state::EndedBy::first_protocol) ? 0 : 1;
  return record::build_marker(
      {.type = command.commit ? record::MarkerType::commit : record::MarkerType::abort,
       .timestamp = timestamp,
       .producer_id = ProducerId(command.producer_id),
       .producer_epoch = ProducerEpoch(static_cast<std::int16_t>(command.producer_epoch + raise))});
}

}  // namespace weir::engine
