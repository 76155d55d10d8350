// Holding the batches of a Produce request to their topics' configs, within the broker's memory.
//
// Records are decoded in the pool *decode*. A batch that is compressed anew no longer lies in its
// request's frame, and may be a thousand times as large; it counts in the pool *flush* for as long
// as the engine keeps it. A refusal by a config is final only after a barrier.
#pragma once

#include <vector>

#include "broker/access/resolve.h"
#include "broker/broker.h"
#include "broker/handlers/produce_check.h"
#include "rt/task.h"
#include "rt/turnstile.h"

namespace weir::broker::handlers {

/// Runs on the engine's loop; slow work is done on workers, one batch after another.
rt::Task<void> apply_topic_configs(Broker& broker, const rt::Turnstile::Ticket& ticket,
                                   std::vector<ProducePart>& parts, TopicView& topics,
                                   MonoTime deadline);

}  // namespace weir::broker::handlers
