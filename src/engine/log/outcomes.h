// Turns what the fold said of a command into the outcomes that a request is answered with. Pure.
#pragma once

#include <cstddef>
#include <vector>

#include "api/outcome.h"
#include "base/result.h"
#include "state/state.h"

namespace weir::engine {

/// Returns the outcome of the item at `index`. If the command failed or was refused as a whole, so
/// is the item. An item that the fold did not answer is `malformed`.
api::Outcome item_outcome(const Result<state::CommandOutcome>& command, std::size_t index);

/// Returns the outcomes of the first `count` items.
std::vector<api::Outcome> item_outcomes(const Result<state::CommandOutcome>& command,
                                        std::size_t count);

/// Returns the outcome of a command that has one item or none.
api::Outcome sole_outcome(const Result<state::CommandOutcome>& command);

}  // namespace weir::engine
